package dev.runbook.engine.runtime.facts;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The mounts of a host, in the order of {@code /proc/self/mountinfo}. See proc_pid_mountinfo(5). */
record MountTable(List<Mount> mounts) {
    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /**
     * One line of the table. Paths have no trailing slash, so the root directory is the empty string.
     *
     * @param root the directory of the file system that is visible at the mount point
     */
    record Mount(String device, String root, String point) {}

    static MountTable parse(String text) {
        return new MountTable(text.lines()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length > 4)
                .map(fields -> new Mount(fields[2], decodePath(fields[3]), decodePath(fields[4])))
                .toList());
    }

    private static String decodePath(String field) {
        return field.equals("/")
                ? ""
                : OCTAL_ESCAPE
                        .matcher(field)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 8))));
    }

    Optional<String> findMountPointBelow(String directory) {
        return mounts.stream()
                .map(Mount::point)
                .filter(point -> point.startsWith(directory + "/"))
                .findFirst();
    }

    /** Returns those of the given paths that a bind mount makes another name for one of the others. */
    Set<String> findAliases(Collection<String> paths) {
        return paths.stream().collect(Collectors.groupingBy(this::identify)).values().stream()
                .filter(names -> names.size() > 1)
                .flatMap(List::stream)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the device and the path within its file system, for a path without symbolic links. */
    private String identify(String path) {
        return mounts.stream()
                .filter(mount -> (path + "/").startsWith(mount.point() + "/"))
                .reduce((outer, next) -> next.point().length() >= outer.point().length() ? next : outer)
                .map(mount -> mount.device()
                        + mount.root()
                        + path.substring(mount.point().length()))
                .orElse(path);
    }
}
