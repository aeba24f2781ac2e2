package dev.runbook.engine.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The directory that the steps under test may change, and the text files with which each scenario starts. */
record TestDirectory(Path root, Map<String, String> initialFiles) {
    void reset() throws IOException {
        deleteTree(root);
        Files.createDirectory(root);
        for (var file : initialFiles.entrySet()) {
            var path = root.resolve(file.getKey());
            Files.createDirectories(path.resolveSibling(""));
            Files.writeString(path, file.getValue());
        }
    }

    /** Returns the content, mode and owner of every path. No path is ignored. */
    Map<String, String> describe() throws IOException {
        var description = new TreeMap<String, String>();
        readFiles().forEach((path, content) -> description.put(path + " content", content));
        for (var path : listTree(root)) {
            var attributes = Files.readAttributes(path, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
            description.put(
                    path.toString(),
                    "mode %o, owner %s:%s"
                            .formatted((Integer) attributes.get("mode"), attributes.get("uid"), attributes.get("gid")));
            if (Files.isSymbolicLink(path)) {
                description.put(path + " target", Files.readSymbolicLink(path).toString());
            }
        }
        return description;
    }

    /** Returns the content of each regular file by absolute path: its text, or hexadecimal if it is not UTF-8. */
    Map<String, String> readFiles() throws IOException {
        var files = new TreeMap<String, String>();
        for (var path : listTree(root)) {
            if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                var bytes = Files.readAllBytes(path);
                var text = new String(bytes, StandardCharsets.UTF_8);
                files.put(
                        path.toString(),
                        Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
                                ? text
                                : HexFormat.of().formatHex(bytes));
            }
        }
        return files;
    }

    static void deleteTree(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (var path : listTree(directory).reversed()) {
                Files.delete(path);
            }
        }
    }

    static List<Path> listTree(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            return paths.toList();
        }
    }
}
