package dev.runbook.api.model;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The result of resolving a path in the predicted state of a host, as the kernel would resolve it. */
public sealed interface PathResolution {
    /** The number of symbolic links after which Linux reports a loop (path_resolution(7)). */
    int MAX_LINKS = 40;

    /** The parent directory exists. The path has no links among its parents, and its state may be absent. */
    record Resolved(String path, PathState state) implements PathResolution {}

    /**
     * A parent directory does not exist.
     *
     * @param remaining the names that follow the missing directory
     * @param isLinkTarget whether a symbolic link among the parents leads to the missing directory
     */
    record MissingParent(String directory, List<String> remaining, boolean isLinkTarget) implements PathResolution {
        public MissingParent {
            remaining = List.copyOf(remaining);
        }
    }

    /** The path cannot exist. The reason is a sentence without a final period. */
    record Unresolvable(String reason) implements PathResolution {}

    /** The path leads through a path that was not inspected. {@code path} assumes that there are no further links. */
    record NotInspected(String path) implements PathResolution {}

    /** Returns the names in a path. The name {@code .} is included, because it requires a directory before it. */
    static List<String> splitNames(String path) {
        var names = new ArrayList<String>();
        for (int start = 0; start < path.length(); ) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            if (end > start) {
                names.add(path.substring(start, end));
            }
            start = end + 1;
        }
        if (path.endsWith("/")) {
            names.add(".");
        }
        return names;
    }

    /**
     * Resolves an absolute path.
     *
     * @param followsLastLink whether a symbolic link at the end of the path is resolved too
     */
    static PathResolution resolve(PredictedHostState host, String path, boolean followsLastLink) {
        return resolve(host, path, followsLastLink, (_, _) -> {});
    }

    /** Resolves an absolute path, and reports the path and the text of each symbolic link that is followed. */
    static PathResolution resolve(
            PredictedHostState host, String path, boolean followsLastLink, BiConsumer<String, String> linkListener) {
        var names = new ArrayDeque<>(splitNames(path));
        var current = "";
        int links = 0;
        // The number of names at the end of the queue that do not come from the target of a link.
        int literalNames = names.size();
        while (!names.isEmpty()) {
            boolean isFromLink = names.size() > literalNames;
            var name = names.removeFirst();
            literalNames = Math.min(literalNames, names.size());
            if (name.equals(".") || name.equals("..")) {
                current = name.equals(".") ? current : current.substring(0, Math.max(0, current.lastIndexOf('/')));
                continue;
            }
            var next = current + "/" + name;
            var state = host.findPathState(next).orElse(null);
            if (state == null) {
                names.addFirst(next);
                return new NotInspected(String.join("/", names));
            } else if (state instanceof PathState.SymbolicLink(var target) && (followsLastLink || !names.isEmpty())) {
                if (++links > MAX_LINKS) {
                    return new Unresolvable("the symbolic link " + next + " is part of a loop");
                }
                linkListener.accept(next, target);
                splitNames(target).reversed().forEach(names::addFirst);
                current = target.startsWith("/") ? "" : current;
            } else if (names.isEmpty()) {
                return new Resolved(next, state);
            } else if (state instanceof PathState.AbsentPath) {
                return new MissingParent(next, List.copyOf(names), isFromLink);
            } else if (state instanceof PathState.Directory) {
                current = next;
            } else {
                return new Unresolvable(next + " is not a directory");
            }
        }
        var directory = current;
        return directory.isEmpty()
                ? new Unresolvable("the path is the root directory")
                : new Resolved(directory, host.findPathState(directory).orElseThrow());
    }

    /**
     * Returns an absolute path without repeated slashes, a trailing slash, {@code .} and {@code ..}.
     *
     * @param field the name of the step parameter, for the error message
     * @throws IllegalArgumentException if the path is relative or is the root directory
     */
    public static String normalizeAbsolutePath(String field, String path) {
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException(field + " must be an absolute path, not " + path);
        }
        var normalized = Path.of(path).normalize().toString();
        if (normalized.equals("/")) {
            throw new IllegalArgumentException(field + " must not be the root directory");
        }
        return normalized;
    }

    /** Returns why a path is certain not to lead to a file, or empty if it may be one. */
    static Optional<String> findReasonWhyNotFile(PredictedHostState host, String source) {
        if (!host.hasReliableFiles()) {
            return Optional.empty();
        }
        return switch (resolve(host, source, true)) {
            case Resolved(var _, PathState.Directory _) -> Optional.of("it is a directory");
            case Resolved(var path, PathState.AbsentPath _) -> Optional.of(path + " does not exist");
            case MissingParent missing -> Optional.of(missing.directory() + " does not exist");
            case Unresolvable(var reason) -> Optional.of(reason);
            case Resolved _, NotInspected _ -> Optional.empty();
        };
    }

    /**
     * Returns a path without repeated slashes, a trailing slash and {@code .}. The name {@code ..} stays, because its
     * meaning depends on the symbolic links before it.
     */
    static String tidy(String path) {
        var names = new ArrayList<>(splitNames(path));
        names.removeIf("."::equals);
        return "/" + String.join("/", names);
    }

    /** Returns whether a path is known to lead to a directory. */
    static boolean isDirectory(PredictedHostState host, String path) {
        return resolve(host, path, true) instanceof Resolved(var _, PathState.Directory _);
    }
}
