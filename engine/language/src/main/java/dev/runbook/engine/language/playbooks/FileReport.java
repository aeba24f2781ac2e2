package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.FileMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The fields {@code diff} and {@code warnings} of the file modules, and the fields of their failures. Most of them follow
 * from the parameters and the state before the step, so they are available in check mode too.
 */
record FileReport(TaskScope scope, Map<String, Object> parameters, String path) {
    /** Ansible's default for {@code max_diff_size}, in bytes. */
    private static final long MAX_DIFF_BYTES = 104_448;

    /**
     * A path at one moment.
     *
     * @param properties the output of inode.sh, which is empty if the host has not answered
     * @param content the text of a file or the list of a directory. It is empty if it is binary, too large or unreadable.
     */
    record Snapshot(Map<String, String> properties, Optional<String> content) {
        String get(String name) {
            return properties.getOrDefault(name, "");
        }

        boolean isPrivate() {
            return get("mode").matches(".*[0-3]");
        }
    }

    /** The two sides of a diff. */
    private record Sides(Map<String, Object> before, Map<String, Object> after) {
        Sides() {
            this(new TreeMap<>(), new TreeMap<>());
        }

        void compare(String name, Object found, Object wanted) {
            if (!found.equals(wanted)) {
                before.put(name, found);
                after.put(name, wanted);
            }
        }

        Map<String, Object> toMap() {
            return new TreeMap<>(Map.of("before", before, "after", after));
        }
    }

    private String getParameter(String name) {
        return String.valueOf(parameters.getOrDefault(name, ""));
    }

    private boolean isFileModule() {
        return scope.task.getModule().equals("file");
    }

    private boolean isInDiffMode() {
        return scope.mayHaveFlag("diff", true);
    }

    private boolean isInCheckMode() {
        return scope.mayHaveFlag("check_mode", true);
    }

    Snapshot takeSnapshot() {
        return takeSnapshot(/* needsText= */ false);
    }

    /** Reads the path. Unless {@code needsText} is set, the content is read only for a diff. */
    Snapshot takeSnapshot(boolean needsText) {
        var found = readProperties();
        Optional<String> content = Optional.of("");
        if (isInDiffMode()
                && isFileModule()
                && getParameter("state").equals("absent")
                && found.get("state").equals("directory")) {
            content = read("find \"$1\" -mindepth 1 -printf '%Y%p\\0' | base64 -w 0", "list", path)
                    .map(FileReport::decode);
        } else if ((needsText || isInDiffMode())
                && !isFileModule()
                && !found.get("size").isEmpty()) {
            content = Long.parseLong(found.get("size")) > MAX_DIFF_BYTES
                    ? Optional.empty()
                    : read(CommandModules.readScript("slurp"), "slurp", path)
                            // The mode of the file follows its content.
                            .map(output -> decode(output.split(" ", 2)[0]))
                            .filter(text -> text.indexOf(0) < 0);
        }
        return new Snapshot(found.properties(), content);
    }

    private Snapshot readProperties() {
        var defaultTime = getParameter("state").equals("touch") ? "now" : "";
        var output = read(
                CommandModules.readScript("inode"),
                "inode",
                path,
                isFileModule() && getParameter("follow").equals("false") ? "" : "-L",
                getParameter("owner"),
                getParameter("group"),
                parameters.getOrDefault("access_time", defaultTime).toString(),
                parameters.getOrDefault("modification_time", defaultTime).toString());
        return new Snapshot(ModuleResult.parseProperties(output.orElse("")), Optional.empty());
    }

    /** Reads as the user of the task, who could otherwise direct the read to any file. */
    private Optional<String> read(String script, String... words) {
        var user = new TaskUser(scope);
        var argv = new ArrayList<>(List.of("sh"));
        user.findOtherUser().ifPresent(name -> argv.addAll(List.of("/sbin/runuser", "-u", name, "--")));
        argv.addAll(HostReads.createScript(script, words).argv());
        return scope.expansion
                .reads
                .read(user.findHost(), HostReads.createScript("cd / && exec \"$@\"", argv.toArray(String[]::new)))
                .filter(output -> !output.truncated())
                .map(CommandResult::stdout);
    }

    private static String decode(String base64) {
        return new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8);
    }

    /** Adds {@code diff} where Ansible has it. Returns false if its value cannot be determined. */
    boolean addDiff(Snapshot before, Map<Object, Object> result) {
        if (before.properties().isEmpty() || before.content().isEmpty()) {
            return false;
        }
        if (!isFileModule()) {
            return !isInCheckMode() && addContentDiff(before, takeSnapshot(), result);
        }
        boolean staysAbsent = before.get("state").equals("absent")
                && (getParameter("state").equals("absent")
                        || (getParameter("state").equals("touch") && isInCheckMode()));
        if (isInDiffMode() && !staysAbsent) {
            result.put("diff", comparePath(before));
        }
        return true;
    }

    private Map<String, Object> comparePath(Snapshot found) {
        var sides = compareAttributes(found);
        sides.before().put("path", path);
        sides.after().put("path", path);
        var state = getParameter("state");
        if (isFileModule() && !state.isEmpty()) {
            sides.compare("state", found.get("state"), state);
        }
        if (found.get("state").equals("link") && state.matches("link|hard") && parameters.containsKey("src")) {
            sides.compare("src", decode(found.get("src")), getParameter("src"));
        }
        if (found.get("state").equals("directory") && state.equals("absent")) {
            var directories = new ArrayList<String>();
            var files = new ArrayList<String>();
            for (var entry : found.content().orElseThrow().split("\0", -1)) {
                if (!entry.isEmpty()) {
                    (entry.startsWith("d") ? directories : files).add(entry.substring(1));
                }
            }
            sides.before().put("path_content", new TreeMap<>(Map.of("directories", directories, "files", files)));
        }
        return sides.toMap();
    }

    private Sides compareAttributes(Snapshot found) {
        var sides = new Sides();
        boolean isNew = found.get("state").equals("absent");
        if (found.get("owner").isEmpty()
                || (isFileModule() && getParameter("state").equals("absent"))
                || (isNew && isInCheckMode())) {
            return sides;
        }
        for (var name : List.of("owner", "group")) {
            var id = getParameter(name).matches("\\d+") ? getParameter(name) : found.get("wanted_" + name);
            if (!id.isEmpty()) {
                sides.compare(name, Long.valueOf(found.get(name)), Long.valueOf(id));
            }
        }
        for (var name : List.of("atime", "mtime")) {
            if (!isNew && !found.get("wanted_" + name).isEmpty()) {
                sides.compare(name, Double.valueOf(found.get(name)), Double.valueOf(found.get("wanted_" + name)));
            }
        }
        var mode = parameters.get("mode") instanceof Long bits
                ? FileMode.format(bits.intValue())
                : getParameter("mode").replaceFirst("^0o?(?=\\d{4})|^0o", "");
        if (!mode.matches("(preserve)?")) {
            boolean isDirectory = (isNew ? getParameter("state") : found.get("state")).equals("directory");
            var current = isNew
                    ? FileMode.format((isDirectory ? 0777 : 0666) & ~Integer.parseInt(found.get("umask"), 8))
                    : found.get("mode");
            sides.compare("mode", formatMode(current), formatMode(FileMode.apply(mode, current, isDirectory)));
        }
        return sides;
    }

    private static String formatMode(String octal) {
        return "0%03o".formatted(Integer.parseInt(octal, 8));
    }

    private boolean addContentDiff(Snapshot before, Snapshot after, Map<Object, Object> result) {
        var module = scope.task.getModule();
        if (after.content().isEmpty() || (module.matches("copy|template") && !isInDiffMode())) {
            return false;
        }
        if (isInDiffMode() && (before.isPrivate() || after.isPrivate())) {
            scope.expansion.privateReads++;
        }
        boolean hasNewContent = !before.content().equals(after.content());
        var content = new TreeMap<String, Object>(Map.of(
                "before",
                before.content().orElseThrow(),
                "after",
                after.content().get()));
        if (module.matches("lineinfile|blockinfile")) {
            var changed = compareAttributes(before);
            var attributes = changed.after().isEmpty() ? new TreeMap<String, Object>() : changed.toMap();
            result.put(
                    "diff",
                    List.of(
                            addHeaders(content, path + " (content)"),
                            addHeaders(attributes, path + " (file attributes)")));
        } else if (module.equals("replace")) {
            if (hasNewContent) {
                result.put("diff", addHeaders(content, path));
            }
        } else if (hasNewContent || before.get("state").equals("absent")) {
            if (!before.get("state").equals("absent")) {
                content.put("before_header", path);
            }
            content.put("after_header", parameters.get("src") instanceof String source ? source : path);
            result.put("diff", List.of(content));
        } else {
            result.put("diff", comparePath(before));
        }
        return true;
    }

    private static Map<String, Object> addHeaders(Map<String, Object> diff, String header) {
        diff.put("before_header", header);
        diff.put("after_header", header);
        return diff;
    }

    /** Adds the warnings of the file module after its step, whether or not that step has failed. */
    void addWarnings(Map<Object, Object> result) {
        var found = readProperties();
        var warnings = new ArrayList<String>();
        if (isInCheckMode()
                && !found.properties().isEmpty()
                && !getParameter("state").equals("absent")) {
            findUnknownAccount(found, "owner", "user", "uid").ifPresent(warnings::add);
            findUnknownAccount(found, "group", "group", "gid").ifPresent(warnings::add);
        } else if (getParameter("state").equals("link")
                && found.get("dangling").equals("true")
                && !getParameter("follow").equals("false")) {
            warnings.add("Cannot set fs attributes on a non-existent symlink target.");
        }
        if (!warnings.isEmpty()) {
            result.put("warnings", warnings);
        }
    }

    private Optional<String> findUnknownAccount(Snapshot found, String parameter, String kind, String id) {
        var name = getParameter(parameter);
        return name.isEmpty() || !found.get("wanted_" + parameter).isEmpty()
                ? Optional.empty()
                : Optional.of("failed to look up " + kind + (name.matches("\\d+") ? " with " + id : "") + " " + name);
    }

    /** Adds Ansible's fields for a path of the wrong type. Playbooks use them to tell that case from other failures. */
    void explainFailure(Map<Object, Object> result) {
        var found = readProperties().get("state");
        var wanted = getParameter("state");
        if (!isFileModule()) {
            if (parameters.containsKey("content") && found.equals("directory")) {
                result.put("msg", "can not use content with a dir as dest");
            } else if (getParameter("remote_src").equals("true") && testSource("[ ! -e \"$1\" ]")) {
                result.put("msg", "Source " + getParameter("src") + " not found");
            } else if (getParameter("remote_src").equals("true") && testSource("[ ! -f \"$1\" ] && [ ! -d \"$1\" ]")) {
                result.put("msg", "Cannot copy invalid source '" + getParameter("src") + "': not a file");
            }
            return;
        }
        result.put(wanted.equals("hard") ? "dest" : "path", path);
        if ((wanted.matches("(file)?") && found.equals("absent"))
                || (wanted.equals("file") && found.equals("directory"))) {
            result.put("msg", "file (" + path + ") is " + found + ", cannot continue");
            result.put("state", found);
        } else if (wanted.equals("hard") && parameters.containsKey("src") && testSource("[ ! -e \"$1\" ]")) {
            result.put("msg", "src does not exist");
        }
        if (!found.matches("(absent)?")) {
            result.put("state", found);
        }
    }

    private boolean testSource(String condition) {
        return read("if " + condition + "; then echo yes; fi", "test", getParameter("src"))
                .equals(Optional.of("yes"));
    }
}
