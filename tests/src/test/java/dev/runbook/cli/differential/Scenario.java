package dev.runbook.cli.differential;

import static dev.runbook.engine.transport.shell.script.ShellQuoter.quote;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * An initial tree and a sequence of steps. All paths are below {@link #DISK} and {@link #MEMORY}.
 *
 * @param seed the seed from which the scenario and its fault are derived
 */
record Scenario(long seed, List<InitialPath> tree, List<Step> steps) {
    /** A directory on the same file system as the host's run directory. */
    static final String DISK = "/var/lib/disk";

    /** A directory on another file system. */
    static final String MEMORY = "/var/lib/memory";

    /** A user and group that every real host has, but a simulated host does not. */
    static final String ACCOUNT = "daemon";

    /** The modification time of every initial file, in seconds since the epoch. */
    static final long INITIAL_TIME = 1_500_000_000;

    enum Kind {
        DIRECTORY,
        FILE,
        LINK,
        HARD_LINK
    }

    /**
     * A path that exists before the run.
     *
     * @param data the content of a file or the target of a link
     * @param extra a command that adds an ACL, an extended attribute or a capability to the path in its last argument
     */
    record InitialPath(Kind kind, String path, String data, String mode, int owner, int group, Optional<String> extra) {
        String toShell() {
            var name = quote(path);
            var attributes = " && chown %d:%d %s && chmod 0%s %3$s".formatted(owner, group, name, mode);
            return switch (kind) {
                        case DIRECTORY -> "mkdir " + name + attributes;
                        case FILE ->
                            "printf %s " + quote(data) + " >" + name + attributes + " && touch -d @" + INITIAL_TIME
                                    + " " + name;
                        case LINK -> "ln -s -- " + quote(data) + " " + name;
                        case HARD_LINK -> "ln " + quote(data) + " " + name;
                    }
                    + extra.map(command -> " && " + command + " " + name).orElse("");
        }

        /** Returns the step that creates this path, if a step can create it. */
        Optional<Step> toStep() {
            var step = switch (kind) {
                case DIRECTORY -> Step.of("file", "path", path).with("state", "directory");
                case FILE, HARD_LINK -> Step.of("copy", "dest", path).with("content", data);
                case LINK -> Step.of("file", "path", path).with("state", "link").with("src", data);
            };
            if (kind != Kind.LINK) {
                step = step.with("mode", mode).with("owner", owner).with("group", group);
            }
            return kind == Kind.HARD_LINK || extra.isPresent() ? Optional.empty() : Optional.of(step);
        }
    }

    /** A step, with the parameter names that runbook and Ansible share. */
    record Step(String type, Map<String, Object> parameters) {
        static Step of(String type, String name, Object value) {
            return new Step(type, Map.of(name, value));
        }

        Step with(String name, Object value) {
            var changed = new LinkedHashMap<>(parameters);
            changed.put(name, value);
            return new Step(type, changed);
        }

        Step without(String name) {
            var changed = new LinkedHashMap<>(parameters);
            changed.remove(name);
            return new Step(type, changed);
        }

        String toYaml() {
            return type + ": " + JsonMapper.shared().writeValueAsString(parameters);
        }
    }

    String toSetupScript() {
        return tree.stream().map(path -> path.toShell() + "\n").collect(Collectors.joining());
    }

    static String toRunbook(List<Step> steps) {
        return steps.stream()
                .map(step -> "  - " + step.toYaml() + "\n")
                .collect(Collectors.joining("", "name: Generated\nhosts: all\nsteps:\n", ""));
    }

    /**
     * Returns steps that create the initial tree and then apply the scenario. Returns empty if the scenario has
     * commands, archives, hard links or extended attributes, which a simulated host does not have.
     */
    Optional<List<Step>> toSimulatedSteps() {
        if (tree.stream().anyMatch(path -> path.toStep().isEmpty())
                || steps.stream()
                        .anyMatch(
                                step -> List.of("command", "fetch", "unarchive").contains(step.type())
                                        || step.parameters().containsValue(ACCOUNT))) {
            return Optional.empty();
        }
        return Optional.of(Stream.of(
                        Stream.of(DISK, MEMORY)
                                .map(root -> Step.of("file", "path", root).with("state", "directory")),
                        tree.stream().flatMap(path -> path.toStep().stream()),
                        steps.stream())
                .flatMap(part -> part)
                .toList());
    }

    /** Returns the scenarios that have one step, or one initial path and the paths that need it, less than this one. */
    List<Scenario> listSmallerScenarios() {
        var smaller = new ArrayList<Scenario>();
        for (int index = steps.size() - 1; index >= 0 && steps.size() > 1; index--) {
            var fewer = new ArrayList<>(steps);
            fewer.remove(index);
            smaller.add(new Scenario(seed, tree, fewer));
        }
        for (var removed : tree) {
            var fewer = tree.stream()
                    .filter(path -> !isAtOrBelow(path.path(), removed.path()))
                    .filter(path -> path.kind() != Kind.HARD_LINK || !isAtOrBelow(path.data(), removed.path()))
                    .toList();
            smaller.add(new Scenario(seed, fewer, steps));
        }
        return smaller;
    }

    static boolean isAtOrBelow(String path, String directory) {
        return (path + "/").startsWith(directory + "/");
    }

    /** Returns the scenario as a runbook, with the commands that create the initial tree in a comment. */
    @Override
    public String toString() {
        return "# Seed " + seed + ". The initial tree:\n" + toSetupScript().replaceAll("(?m)^(?=.)", "#   ")
                + toRunbook(steps);
    }
}
