package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import java.util.Map;
import java.util.stream.Stream;

/** The module {@code stat}. */
public final class StatModule extends AbstractModule<StatModule.Arguments> {
    private static final Script SCRIPT = new Script(StatModule.class, "stat");

    /** The arguments. {@code checksumAlgorithm} is empty if the task wants no checksum. */
    public record Arguments(
            String path, boolean follow, String checksumAlgorithm, boolean getMime, boolean getAttributes) {}

    public StatModule() {
        super("stat");
    }

    @Override
    public Arguments read(ModuleContext context) {
        ArgumentRules.of(context).requirePath();
        var arguments = context.arguments()
                .alias("path", "dest", "name")
                .alias("checksum_algorithm", "checksum", "checksum_algo")
                .alias("get_mime", "mime", "mime_type", "mime-type")
                .alias("get_attributes", "attr", "attributes")
                .ignoreIf("get_selinux_context", "false", "no");
        var path = arguments.takeText("path");
        var algorithm = arguments.takeText("checksum_algorithm", "sha1");
        return new Arguments(
                path,
                arguments.takeFlag("follow", false),
                arguments.takeFlag("get_checksum", true) ? algorithm : "",
                arguments.takeFlag("get_mime", true),
                arguments.takeFlag("get_attributes", true));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        // These fields need further programs, which start only if the playbook names such a field.
        boolean needsMime = arguments.getMime() && usesAny(context, "mimetype", "charset");
        boolean needsAttributes = arguments.getAttributes() && usesAny(context, "attributes", "attr_flags", "version");
        var read = SCRIPT.toRead(
                context.host(),
                "read the status of " + arguments.path(),
                context.host().resolvePath(arguments.path()),
                arguments.follow() ? "-L" : "",
                arguments.checksumAlgorithm(),
                Boolean.toString(needsMime),
                Boolean.toString(needsAttributes));
        return ModuleCall.read(read, text -> Map.of("stat", Values.parseJson(text)))
                .returningOnly("stat");
    }

    private static boolean usesAny(ModuleContext context, String... fields) {
        return Stream.of(fields).anyMatch(field -> context.usesField("stat", field));
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses("get_selinux_context", "no step reports SELinux labels. Run stat with `command`")
                .returns("stat", ModuleReference.ALWAYS)
                .returns(
                        "stat.mimetype stat.charset stat.attributes stat.attr_flags stat.version",
                        ModuleReference.ON_DEMAND);
    }
}
