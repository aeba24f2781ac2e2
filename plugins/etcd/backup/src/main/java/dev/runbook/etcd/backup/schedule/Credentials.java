package dev.runbook.etcd.backup.schedule;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files that a job reads as private copies in one directory, such as the credentials of a systemd service or the
 * Secret of a pod.
 *
 * @param files the absolute paths of the originals
 */
public record Credentials(List<String> files) {
    public Credentials {
        files = files.stream().distinct().toList();
    }

    /** Returns whether an argument is the path of the file, or has it after {@code @} or as a value, also in a URL. */
    public static boolean isNamedIn(List<String> command, String file) {
        return command.stream().anyMatch(compileReference(file).asPredicate());
    }

    private static Pattern compileReference(String file) {
        return Pattern.compile("(?<=^|^@|=)" + Pattern.quote(file) + "(?=$|&)");
    }

    /** Returns the name of the copy of a file, which is unique and is valid for systemd and Kubernetes. */
    public String nameOf(String file) {
        var name = sanitizeName(file);
        var earlier = files.subList(0, files.indexOf(file));
        return earlier.stream().map(Credentials::sanitizeName).anyMatch(name::equals)
                ? earlier.size() + "-" + name
                : name;
    }

    private static String sanitizeName(String file) {
        return file.substring(file.lastIndexOf('/') + 1).replaceAll("[^\\w.-]", "_");
    }

    /** Returns the command with the paths of the copies in the given directory instead of the originals. */
    List<String> relocate(List<String> command, String directory) {
        return command.stream()
                .map(word -> {
                    for (var file : files) {
                        word = compileReference(file)
                                .matcher(word)
                                .replaceAll(Matcher.quoteReplacement(directory + "/" + nameOf(file)));
                    }
                    return word;
                })
                .toList();
    }
}
