package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.ModuleArguments;
import java.util.Map;
import java.util.Optional;

/** Handles the arguments of file modules whose meaning depends on what is at a path. The paths are already absolute. */
record FileArguments(TaskScope scope, ModuleArguments arguments) {
    /** Removes {@code follow}, after it has been applied to the other arguments. */
    void applyFollow(String module) {
        var values = arguments.values();
        if (!module.matches("copy|template|file") || !values.containsKey("follow")) {
            return;
        }
        boolean follows = arguments.takeFlag("follow", false);
        if (!module.equals("file")) {
            if (follows) {
                followDestination();
            }
        } else if (follows) {
            if (ModuleArguments.parseBoolean(values.getOrDefault("recurse", false))
                            .orElse(false)
                    && !query("has-links", "path").isEmpty()) {
                throw Refusals.unsupported(
                        "following the symbolic links in a directory",
                        "name the targets of the links in tasks of their own");
            }
        } else if ("link".equals(values.get("state")) && !values.containsKey("owner") && !values.containsKey("group")) {
            // On Linux, a link has no mode of its own.
            arguments.ignore("mode");
        } else if ("link".equals(values.get("state"))
                || !query("is-link", "path").isEmpty()) {
            throw Refusals.unsupported("changing the attributes of a symbolic link itself", "run chown with `command`");
        }
    }

    /** Only a plan notices that the target of a link is missing, so a task that handles this failure begins a stage. */
    void awaitLinkTarget() {
        if (Boolean.TRUE.equals(arguments.values().get("require_target"))
                && scope.expansion.writer.hasPendingChanges()
                && (scope.findFlag("ignore_errors").orElse(false)
                        || scope.task.find("failed_when").isPresent()
                        || scope.state.rescueDepth > 0)) {
            throw MissingValueException.pending("the target of the link");
        }
    }

    private void followDestination() {
        var source = String.valueOf(arguments.values().getOrDefault("src", ""));
        if (!source.isEmpty()
                && query("type", "dest").equals("directory")
                && !query("has-links", "dest").isEmpty()) {
            throw Refusals.unsupported("following the symbolic links in a directory", "name the file itself in `dest`");
        }
        var target = query("target", "dest");
        if (target.startsWith("/")) {
            arguments.put("dest", target);
        } else if (!target.isEmpty()) {
            throw Refusals.unsupported(
                    "writing through a symbolic link that another user may control, or that is below another link",
                    "name the target of the link in `dest`");
        }
    }

    /** Returns the outcome of a fetch that is allowed to find no file, and does find none. */
    Optional<Outcome> findMissingSource(String module) {
        if (!module.equals("fetch") || arguments.takeFlag("fail_on_missing", true)) {
            return Optional.empty();
        }
        var message = switch (query("type", "src")) {
            case "missing" -> "the remote file does not exist, not transferring, ignored";
            case "directory" -> "remote file is a directory, fetch cannot work on directories";
            default -> "";
        };
        return message.isEmpty() ? Optional.empty() : Optional.of(new Outcome.Passed(Map.of("msg", message)));
    }

    /** Runs links.sh on the path in an argument. A forecast, like a simulated host, assumes an ordinary file. */
    private String query(String question, String argument) {
        var expansion = scope.expansion;
        if (expansion.writer.hasPendingChanges(scope.state.name())) {
            throw MissingValueException.pending("the type of the path in `" + argument + "`");
        }
        if (!expansion.stages.isUpToDate() || !(arguments.values().get(argument) instanceof String path)) {
            return "";
        }
        var host = new TaskUser(scope).findHost();
        // A failed read would be taken for the silence of a simulated host.
        var read = HostReads.createScript(
                "sh -c \"$0\" links \"$@\" || echo failed", CommandModules.readScript("links"), question, path);
        var output = expansion.reads.read(host, read);
        output.ifPresent(found -> expansion.reads.checkAgainBeforeRun(host, read, found));
        return output.map(CommandResult::stdout).orElse("");
    }
}
