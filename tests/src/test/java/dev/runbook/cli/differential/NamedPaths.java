package dev.runbook.cli.differential;

import dev.runbook.cli.differential.HostFiles.DirectoryEntry;
import dev.runbook.cli.differential.Scenario.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which paths a step names. A link counts only if it belongs to root or to the owner of its target. */
final class NamedPaths {
    private static final Pattern ACCOUNT_FILES = Pattern.compile("/etc/(passwd|group|g?shadow|sub[ug]id)-?");
    private static final Pattern PACKAGE_FILES =
            Pattern.compile("/(etc|opt|var/lib)/(app|broken)(/.*)?|/opt|" + HostFiles.PACKAGE_DATABASE);

    /** The number of links after which the kernel gives up. */
    private static final int LINK_LIMIT = 40;

    private NamedPaths() {}

    /** Returns whether a path is one that the programs behind a package or account step rewrite. */
    static boolean isSystemFile(Step step, String path) {
        return switch (step.type()) {
            case "user", "group" -> ACCOUNT_FILES.matcher(path).matches();
            case "package" ->
                ACCOUNT_FILES.matcher(path).matches()
                        || PACKAGE_FILES.matcher(path).matches();
            default -> false;
        };
    }

    /** Returns the paths at or below which a step may write, without links in their parent directories. */
    static List<String> listDestinations(Step step, HostFiles files) {
        var parameters = step.parameters();
        var path = switch (step.type()) {
            case "package" -> NeighbourScenarioGenerator.EDITED_DURING_INSTALLATION;
            case "user" -> parameters.getOrDefault("home", "/home/" + parameters.get("name"));
            default -> parameters.get(parameters.containsKey("dest") ? "dest" : "path");
        };
        if (path == null) {
            return List.of();
        }
        var destinations = new ArrayList<>(resolve(path.toString(), files));
        if (parameters.containsKey("remote_src")) {
            // A tree is merged into the destination, which may contain links.
            files.entries().keySet().stream()
                    .filter(below -> files.get(below).isLink() && isCovered(below, destinations))
                    .toList()
                    .forEach(link -> destinations.addAll(resolve(link, files)));
        }
        return List.copyOf(destinations);
    }

    /** Returns the paths at or below which a step may read files that it copies. */
    static List<String> listSources(Step step, HostFiles files) {
        return step.parameters().containsKey("remote_src")
                ? resolve(String.valueOf(step.parameters().get("src")), files)
                : List.of();
    }

    static boolean isCovered(String path, List<String> tops) {
        return tops.stream().anyMatch(top -> Scenario.isAtOrBelow(path, top));
    }

    /** Returns the entry that a path names, and its target if that entry is a link that may be followed. */
    private static List<String> resolve(String path, HostFiles files) {
        var entry = follow("/", HostFiles.parentOf(path), files, 0)
                .map(parent -> HostFiles.join(parent, HostFiles.nameOf(path)));
        return Stream.concat(entry.stream(), follow("/", path, files, 0).stream())
                .toList();
    }

    private static Optional<String> follow(String start, String path, HostFiles files, int depth) {
        var current = path.startsWith("/") ? "/" : start;
        for (var name : path.split("/", -1)) {
            if (name.isEmpty()) {
                continue;
            }
            var next = HostFiles.join(current, name);
            var link = files.find(next).filter(DirectoryEntry::isLink);
            if (link.isPresent()) {
                int owner = link.get().owner();
                var target = depth == LINK_LIMIT
                        ? Optional.<String>empty()
                        : follow(current, link.get().data(), files, depth + 1);
                if (target.isEmpty() || (owner != 0 && owner != findOwner(target.get(), files))) {
                    return Optional.empty();
                }
                next = target.get();
            }
            current = next;
        }
        return Optional.of(current);
    }

    /** Returns the owner of a path, or of the directory in which a missing path would be created. */
    private static int findOwner(String path, HostFiles files) {
        return files.find(path).map(DirectoryEntry::owner).orElseGet(() -> findOwner(HostFiles.parentOf(path), files));
    }
}
