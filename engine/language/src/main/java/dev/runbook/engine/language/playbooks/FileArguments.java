package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Handles the arguments of file modules whose meaning depends on what is at a path. The paths are already absolute. */
record FileArguments(TaskScope scope, ModuleArguments arguments) {
    private static final Pattern NON_SYMBOLIC_MODE = Pattern.compile("preserve|(0o)?\\d+");

    /** Applies {@code follow} to the other arguments, and keeps it only if the task changes a link itself. */
    void applyFollow(String module) {
        var values = arguments.values();
        if (!List.of("copy", "template", "file").contains(module) || !values.containsKey("follow")) {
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
        } else if ("link".equals(values.get("state")) || query("state", "path").equals("link")) {
            arguments.put("follow", false);
        }
    }

    /** Without {@code src}, a task can change only the attributes of an existing link. Returns the failure if there is none. */
    Optional<Outcome> adaptLinkWithoutSource(String module) {
        var state = String.valueOf(arguments.values().get("state"));
        if (!module.equals("file")
                || !state.matches("link|hard")
                || arguments.values().containsKey("src")) {
            return Optional.empty();
        }
        var found = query("state", "path");
        if (!found.isEmpty() && !found.equals(state)) {
            return Optional.of(new Outcome.Failure(
                    "src is required for creating new " + (state.equals("link") ? "symlinks" : "hardlinks")));
        }
        if (found.equals("hard")) {
            // The other name may be only an original that a run has retained.
            throw Refusals.unsupported("`state: hard` without `src`", "set `src`, or use `state: file`");
        }
        arguments.ignore("state", "force", "require_target");
        // A step without a state must name at least one attribute.
        arguments.values().putIfAbsent("access_time", PathAction.Times.PRESERVE);
        return Optional.empty();
    }

    /** Returns the failure for a mode that Ansible rejects too. */
    Optional<Outcome> checkMode(String module) {
        if (!List.of("file", "copy", "template", "unarchive", "lineinfile", "blockinfile", "replace")
                        .contains(module)
                || !(arguments.values().get("mode") instanceof String mode)
                || NON_SYMBOLIC_MODE.matcher(mode).matches()) {
            return Optional.empty();
        }
        for (var clause : mode.split(",", -1)) {
            if (!clause.matches("(a|[ugo]*)([-+=][-+=rwxXstugo]*)?")) {
                return Optional.of(new Outcome.Failure(
                        "the file mode must be three or four octal digits, or symbolic as in u=rw,g=r,o=, not " + mode,
                        Map.of(
                                "msg",
                                "mode must be in octal or symbolic form",
                                "details",
                                "bad symbolic permission for mode: " + clause)));
            }
        }
        return Optional.empty();
    }

    /** Removes the formats of the times, and returns them by the name of their time. */
    Map<String, String> takeTimeFormats(String module) {
        var formats = new TreeMap<String, String>();
        if (module.equals("file")) {
            for (var name : List.of("access_time", "modification_time")) {
                formats.put(name, arguments.takeText(name + "_format", "%Y%m%d%H%M.%S"));
            }
        }
        return formats;
    }

    /** Gives the times the form of {@link PathAction.Times}. Like Ansible, this drops a fraction of a second and a zone. */
    void convertTimes(Map<String, String> formats) {
        formats.forEach((name, format) -> {
            var time = Values.toText(arguments.values().getOrDefault(name, PathAction.Times.PRESERVE));
            if (!time.matches("now|preserve")) {
                var expression = JinjaTemplate.parseExpression(scope.task
                        .getCall()
                        .key()
                        .withText("(time | to_datetime(format)).strftime('%Y-%m-%d %H:%M:%S')"));
                arguments.put(name, expression.evaluate(scope.with(Map.of("time", time, "format", format))::lookUp));
            }
        });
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
