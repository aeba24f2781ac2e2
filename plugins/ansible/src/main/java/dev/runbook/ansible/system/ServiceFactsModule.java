package dev.runbook.ansible.system;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import java.util.Map;

/** The module {@code service_facts}. */
public final class ServiceFactsModule extends AbstractModule<ServiceFactsModule.Arguments> {
    private static final Script SCRIPT = new Script(ServiceFactsModule.class, "services");

    public record Arguments() {}

    public ServiceFactsModule() {
        super("service_facts");
    }

    @Override
    public Arguments read(ModuleContext context) {
        return context.bind(Arguments.class);
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return ModuleCall.read(
                        SCRIPT.toRead(context.host(), "list the services"),
                        text -> Map.of("ansible_facts", Map.of("services", Values.parseJson(text))))
                .settingFact("services");
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.returns("ansible_facts", ModuleReference.ALWAYS);
    }
}
