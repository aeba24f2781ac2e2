package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tasks with which a role downloads and unpacks files on the controller, to copy them to hosts later. The implicit
 * localhost has no journal for file steps, so these tasks run as commands. Their files stay after a rollback, which is
 * why the role must have declared them harmless with {@code check_mode: false}.
 */
record LocalhostModules(TaskScope scope, ModuleArguments arguments) {
    Optional<Outcome> find(String module) {
        if (scope.findFlag("check_mode").orElse(true)
                || TaskEvaluator.findDelegate(scope)
                        .filter(InventoryHost::isImplicitLocalhost)
                        .isEmpty()) {
            return Optional.empty();
        }
        var values = arguments.values();
        if (module.equals("file") && "directory".equals(values.get("state"))) {
            var path = arguments.ignore("state").alias("path", "dest", "name").takeText("path");
            return create("create", path, List.of("mkdir", "-p", "--", path), Optional.empty());
        }
        if (module.equals("unarchive")) {
            var path = arguments.ignore("list_files", "remote_src").takeText("dest");
            var argv = new ArrayList<>(List.of("tar", "--no-same-owner", "-xf", arguments.takeText("src"), "-C", path));
            argv.addAll(
                    arguments.take("extra_opts").map(CommandModules::splitList).orElse(List.of()));
            return create("unpack an archive into", path, argv, Optional.empty());
        }
        if (module.equals("uri") && values.containsKey("dest")) {
            var path = arguments
                    .ignore("status_code", "follow_redirects")
                    .ignoreIf("method", "GET")
                    .takeText("dest");
            var argv = new ArrayList<>(CommandOptions.HttpRequest.CURL);
            argv.addAll(List.of("--fail", "--location", "--proto-redir", "=http,https", "--output", path));
            var headers = new HashMap<String, SecretText>();
            if (arguments.take("headers").orElse(null) instanceof Map<?, ?> given) {
                given.forEach((name, value) ->
                        headers.put(name.toString(), scope.protect(SecretText.of(Values.toText(value)))));
            }
            return create(
                    "download",
                    path,
                    argv,
                    Optional.of(new CommandOptions.HttpRequest(
                            scope.protect(SecretText.of(arguments.takeText("url"))), headers, Optional.empty())));
        }
        return Optional.empty();
    }

    private Optional<Outcome> create(
            String verb, String path, List<String> command, Optional<CommandOptions.HttpRequest> request) {
        var argv = new ArrayList<>(command);
        arguments
                .take("mode")
                .map(mode -> mode instanceof Long bits ? Long.toOctalString(bits) : Values.toText(mode))
                .ifPresent(mode -> argv.addAll(
                        0,
                        List.of(
                                "sh",
                                "-c",
                                ShellScript.of(LocalhostModules.class, "mode.sh")
                                        .readText(),
                                "mode",
                                mode,
                                path)));
        var options = new CommandOptions(
                TaskEvaluator.readEnvironment(scope),
                List.of(request.isPresent() ? 200 : 0),
                true,
                false,
                request,
                Optional.empty());
        return Optional.of(new Outcome.Command(
                new RunCommandAction(
                        argv,
                        Optional.of(scope.play.directory.toString()),
                        Duration.ofMinutes(30),
                        new CommandSideEffect.ReversibleSideEffect(RunCommandAction.NO_UNDO_COMMAND),
                        Optional.of(verb + " " + path),
                        Optional.of(options)),
                Outcome.Purpose.REQUEST,
                _ -> Map.of()));
    }
}
