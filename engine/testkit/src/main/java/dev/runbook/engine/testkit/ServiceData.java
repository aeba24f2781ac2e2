package dev.runbook.engine.testkit;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * One line that a service has written between a step and its rollback.
 *
 * @param owner the user ID of the service
 */
record ServiceData(Path file, String line, int owner) {
    private static final Pattern PATH = Pattern.compile("/\\S*[^\\s.,;:]");
    private static final int OWNER_READ_WRITE = 0600;

    /**
     * Adds a file to each directory on behalf of the directory's owner, and a line to each selected file on behalf of
     * the file's owner.
     */
    static List<ServiceData> writeInto(Path root, Predicate<Path> isSelected) throws IOException {
        var written = new ArrayList<ServiceData>();
        for (var path : TestDirectory.listTree(root)) {
            boolean isDirectory = Files.isDirectory(path, NOFOLLOW_LINKS);
            if ((!isDirectory && !isSelected.test(path))
                    || (readAttribute(path, "mode") & OWNER_READ_WRITE) != OWNER_READ_WRITE) {
                continue;
            }
            var data = new ServiceData(
                    isDirectory ? path.resolve("service-data") : path,
                    "record " + written.size() + " of the service\n",
                    readAttribute(path, "uid"));
            Files.writeString(data.file, data.line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            if (isDirectory) {
                Files.setAttribute(data.file, "unix:uid", data.owner);
            }
            written.add(data);
        }
        return written;
    }

    /** Returns whether the line is in its file, and the service can still read and write that file. */
    boolean isUsable(Path root) throws IOException {
        if (!isIn(file)
                || readAttribute(file, "uid") != owner
                || (readAttribute(file, "mode") & OWNER_READ_WRITE) != OWNER_READ_WRITE) {
            return false;
        }
        for (var parent = file.getParent(); parent != null && parent.startsWith(root); parent = parent.getParent()) {
            int search = readAttribute(parent, "uid") == owner ? 0100 : 0001;
            if (owner != 0 && (readAttribute(parent, "mode") & search) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the messages name another location, at or below which a file has the line. */
    boolean isRetainedAccordingTo(String messages) throws IOException {
        for (var location :
                PATH.matcher(messages).results().map(MatchResult::group).toList()) {
            if (file.startsWith(location) || !Files.exists(Path.of(location), NOFOLLOW_LINKS)) {
                continue;
            }
            for (var copy : TestDirectory.listTree(Path.of(location))) {
                if (isIn(copy)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isIn(Path path) throws IOException {
        return Files.isRegularFile(path, NOFOLLOW_LINKS)
                && Files.readString(path, StandardCharsets.ISO_8859_1).contains(line);
    }

    private static int readAttribute(Path path, String name) throws IOException {
        return (int) Objects.requireNonNull(Files.getAttribute(path, "unix:" + name, NOFOLLOW_LINKS));
    }
}
