package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The module {@code script}, which is a command that gets the file on its standard input. As in Ansible, a shell
 * parses the arguments.
 */
public final class ScriptModule extends ProgramModule {
    private static final Script LAUNCHER = new Script(ScriptModule.class, "script");
    private static final Pattern SCRIPT_CALL = Pattern.compile("(?s)\\s*(\"[^\"]+\"|'[^']+'|\\S+)(.*)");

    public ScriptModule() {
        super("script", Map.of(), ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        if (context.keywords().async().isPresent()) {
            throw new InvalidArgumentException("This action (script) does not support async.");
        }
        ArgumentRules.ofCommand(context)
                .requireAny("one of the following is required: _raw_params, cmd", ModuleSyntax.FREE_FORM, "cmd");
        var arguments = context.arguments();
        var line = arguments
                .alias("cmd", ModuleSyntax.FREE_FORM)
                .ignoreIf("decrypt", "true", "yes")
                .takeText("cmd");
        var call = SCRIPT_CALL.matcher(line);
        if (!call.matches()) {
            throw new IllegalArgumentException("the name of the script must not be empty");
        }
        var path = context.files().locate("files", call.group(1).replaceAll("^[\"']|[\"']$", ""));
        var launch = arguments.takeText("executable", "") + " \"$0\"" + call.group(2);
        arguments
                .put("argv", LAUNCHER.toCommand(String.valueOf(path.getFileName()), launch))
                .put("stdin", context.files().readText(path))
                .put("stdin_add_newline", false)
                .put("expand_argument_vars", false);
        return CommandArguments.read(
                context,
                /* usesShell= */ false,
                Optional.of("run the script " + SecretMasker.maskSecrets(line.strip())));
    }

    @Override
    Map<String, Object> describeSkip(String reason) {
        var option = reason.endsWith(" exists") ? "creates" : "removes";
        return Map.of(
                "skipped",
                true,
                "msg",
                reason.replaceFirst("^skipped, since ", "") + ", matching " + option + " option");
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses(
                        "decrypt",
                        "a file that Ansible Vault has encrypted is refused. Put the content into an encrypted variable")
                .limits("cmd", "the script must be text")
                .differsHarmlessly("stderr", SharedNotes.DIFFERENT_STDERR, "that line does not come from the command")
                .returns("rc stdout stdout_lines stderr stderr_lines", ModuleReference.ALWAYS);
    }
}
