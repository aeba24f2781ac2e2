package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import java.util.Map;

/** The module {@code slurp}. */
public final class SlurpModule extends AbstractModule<SlurpModule.Arguments> {
    private static final Script SCRIPT = new Script(SlurpModule.class, "slurp");

    public record Arguments(String src) {}

    public SlurpModule() {
        super("slurp");
    }

    @Override
    public Arguments read(ModuleContext context) {
        ArgumentRules.of(context).requireAny("missing required arguments: src", "src", "path");
        return new Arguments(context.arguments().alias("src", "path").takeText("src"));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var path = arguments.src();
        var read = SCRIPT.toRead(context.host(), "read " + path, context.host().resolvePath(path));
        return new ModuleCall.Command(read, ModuleCall.Purpose.READ, output -> describeContent(path, output))
                .returningOnly("content", "encoding", "source")
                .privateIf(SlurpModule::isPrivateFile);
    }

    /** Returns the result of slurp. Playbooks search Ansible's messages to tell a missing file from other failures. */
    private static Map<String, Object> describeContent(String path, CommandResult output) {
        if (output.code() == 0) {
            var content = output.stdout().split(" ", 2)[0];
            return Map.of("content", content, "encoding", "base64", "source", path);
        }
        var cause = output.stderr().replaceFirst("(?s).*: ", "");
        var summary = switch (cause) {
            case "No such file or directory" -> "File not found";
            case "Permission denied" -> "File is not readable";
            case "Is a directory" -> "Source is a directory and must be a file";
            default -> "Unable to slurp file";
        };
        return Map.of("msg", summary + ": " + path + ": " + cause);
    }

    /** Reads the mode with which the output of slurp.sh ends. Content without a valid mode counts as private. */
    private static boolean isPrivateFile(CommandResult output) {
        var mode = output.stdout().substring(output.stdout().lastIndexOf(' ') + 1);
        return !output.stdout().isEmpty()
                && !(FileMode.isOctal(mode) && new PathAttributes(mode, 0, 0).isWorldReadable());
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.returns("content encoding source", ModuleReference.ALWAYS);
    }
}
