package dev.runbook.ansible.files;

import dev.runbook.api.module.ModuleHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A directory that {@code find} searches. Ansible reports normalized paths, and a playbook may compare them with other
 * paths to decide which files to keep.
 *
 * @param written the path of the task with its variables expanded, which may be relative
 * @param path the absolute and normalized path
 */
public record SearchRoot(String written, String path) {
    static SearchRoot of(String argument, ModuleHost host) {
        return new SearchRoot(host.expandPath(argument), normalize(host.resolvePath(argument)));
    }

    /** Removes repeated slashes, dots and parent references by their text alone, like Python's {@code normpath}. */
    private static String normalize(String path) {
        boolean isAbsolute = path.startsWith("/");
        var names = new ArrayDeque<String>();
        for (var name : path.split("/", -1)) {
            if (name.equals("..")
                    && (isAbsolute || !(names.isEmpty() || names.getLast().equals("..")))) {
                names.pollLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return (isAbsolute ? "/" : "") + String.join("/", names);
    }

    private String prefix() {
        return path.equals("/") ? path : path + "/";
    }

    boolean contains(String found) {
        return found.startsWith(prefix());
    }

    /** Gives the files below this directory the paths and the order of Ansible's result. */
    List<Map<String, Object>> arrange(List<Map<String, Object>> files) {
        var ordered = order(files, prefix().length());
        for (var file : ordered) {
            file.put("path", normalize(written + "/" + getPath(file).substring(prefix().length())));
        }
        return ordered;
    }

    /** Lists the files of a directory, then its subdirectories, and then the contents of each subdirectory. */
    private static List<Map<String, Object>> order(List<Map<String, Object>> files, int nameStart) {
        var ordered = new ArrayList<Map<String, Object>>();
        var directories = new ArrayList<Map<String, Object>>();
        var contents = new LinkedHashMap<String, List<Map<String, Object>>>();
        for (var file : files) {
            int slash = getPath(file).indexOf('/', nameStart);
            if (slash >= 0) {
                contents.computeIfAbsent(getPath(file).substring(0, slash + 1), _ -> new ArrayList<>())
                        .add(file);
            } else {
                (Boolean.TRUE.equals(file.get("isdir")) ? directories : ordered).add(file);
            }
        }
        ordered.addAll(directories);
        contents.forEach((directory, below) -> ordered.addAll(order(below, directory.length())));
        return ordered;
    }

    static String getPath(Map<String, Object> file) {
        return String.valueOf(file.get("path"));
    }
}
