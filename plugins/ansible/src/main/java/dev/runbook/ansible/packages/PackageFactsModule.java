package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import java.util.Map;

/** The module {@code package_facts}. */
public final class PackageFactsModule extends AbstractModule<PackageFactsModule.Arguments> {
    private static final Script SCRIPT = new Script(PackageFactsModule.class, "packages");

    public record Arguments() {}

    public PackageFactsModule() {
        super("package_facts");
    }

    @Override
    public Arguments read(ModuleContext context) {
        context.arguments().ignore("manager", "strategy");
        return new Arguments();
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return ModuleCall.read(
                        SCRIPT.toRead(context.host(), "list the packages"),
                        text -> Map.of("ansible_facts", Map.of("packages", Values.parseJson(text))))
                .settingFact("packages");
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refusesIf(
                        Tasks.has("manager", "(?i)(?!\\[?((auto|apt|rpm|dnf5?|yum)(, ?)?)+]?$).*")
                                .or(Tasks.has("strategy", "all")
                                        .and(context -> Tasks.testHost(
                                                context,
                                                "command -v dpkg >/dev/null && rpm \"$1\" | head -n 1",
                                                "-qa"))),
                        "manager strategy",
                        "has no effect. dpkg is queried if it has a database, and otherwise rpm",
                        "query other package managers with `command`")
                .returns("ansible_facts", ModuleReference.ALWAYS);
    }
}
