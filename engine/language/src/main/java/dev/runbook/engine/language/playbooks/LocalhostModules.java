package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The tasks with which a role downloads and unpacks files on the controller, to copy them to hosts later. The implicit
 * localhost has no journal for file steps, so these tasks run as commands. Their files stay after a rollback, which is
 * why the role must have declared them harmless with {@code check_mode: false}. A {@code copy} of a text needs no
 * such declaration, and counts as a command without an undo.
 */
record LocalhostModules(TaskScope scope, ModuleArguments arguments) {
    Optional<Outcome> find(String module) {
        if (module.equals("copy")
                && arguments.values().keySet().containsAll(Set.of("content", "dest"))
                && Set.of("content", "dest", "mode")
                        .containsAll(arguments.values().keySet())
                && new TaskUser(scope).findHost().isImplicitLocalhost()
                && new TaskUser(scope).findOtherUser().isEmpty()) {
            return writeContent();
        }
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

    /** Playbooks pass a text such as a join command to other hosts through a file. The plan shows that this has no undo. */
    private Optional<Outcome> writeContent() {
        SecretText content;
        switch (arguments.values().get("content")) {
            case JinjaValue.Secret secret -> content = secret.text();
            case String text -> content = SecretText.of(text);
            case null, default -> {
                return Optional.empty();
            }
        }
        var path = new HostPaths(scope).resolve(arguments.ignore("content").takeText("dest"));
        var mode = takeMode();
        if (content.streamSecretNames().anyMatch(SecretText::requiresPrivateFile)
                && RequestedFileAttributes.parse(mode, Optional.empty(), Optional.empty())
                        .mayBeWorldReadable()) {
            throw new IllegalArgumentException(
                    "a file that contains a secret must not be readable by everyone; set mode: \"0600\"");
        }
        var action = new RunCommandAction(
                List.of("sh", "-c", CommandModules.readScript("content"), "content", path, mode.orElse("")),
                Optional.of(scope.play.directory.toString()),
                Duration.ofMinutes(1),
                new CommandSideEffect.PermanentSideEffect(),
                Optional.of("write " + path + " without an undo"),
                Optional.of(CommandOptions.of(Map.of("RUNBOOK_CONTENT", scope.protect(content)), List.of(0))));
        return Optional.of(new Outcome.Command(action, Outcome.Purpose.PROGRAM, _ -> Map.of("dest", path)));
    }

    private Optional<String> takeMode() {
        return arguments
                .take("mode")
                .map(mode -> mode instanceof Long bits ? Long.toOctalString(bits) : Values.toText(mode));
    }

    private Optional<Outcome> create(
            String verb, String path, List<String> command, Optional<CommandOptions.HttpRequest> request) {
        var argv = new ArrayList<>(command);
        takeMode()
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
