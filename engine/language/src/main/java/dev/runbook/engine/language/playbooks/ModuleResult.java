package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.ExtractionOptions;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The fields that Ansible's result of a module has beyond the outcome of the step. Some describe the host just before or
 * after the step. Reading them ends a stage, so that is done only if the playbook names such a field.
 *
 * @param constants the fields that follow from the arguments
 * @param observed the fields that are read from the host
 * @param parameters the parameters of the step
 * @param subject returns the path, the unit or the account
 */
record ModuleResult(
        TaskScope scope,
        Map<String, Object> constants,
        Set<String> observed,
        Map<String, Object> parameters,
        Supplier<String> subject) {
    private static final String PATH_FIELDS = "uid gid owner group mode size state";

    /** The state of the subject before the step, and the path of its backup. */
    record Before(Map<String, String> state, Optional<String> backup, Optional<FileReport.Snapshot> snapshot) {
        static final Before UNKNOWN = new Before(Map.of(), Optional.empty(), Optional.empty());
    }

    static Optional<ModuleResult> find(
            TaskScope scope,
            Map<String, Object> written,
            Map<String, Object> parameters,
            Map<String, Supplier<String>> paths) {
        var register = scope.task.find("register").map(name -> String.valueOf(name.toJavaValue()));
        if (register.isEmpty()) {
            return Optional.empty();
        }
        var module = scope.task.getModule();
        var observed = new TreeSet<>(List.of(listObservableFields(module).split(" ", -1)));
        if (module.matches("file|copy|template|lineinfile|blockinfile|replace")) {
            observed.add("diff");
        }
        observed.removeIf(
                field -> field.isEmpty() || !scope.expansion.files.mentionsField(scope.task, register.get(), field));
        var subject = paths.getOrDefault(
                "dest", () -> String.valueOf(parameters.getOrDefault("path", parameters.get("name"))));
        var all = new HashMap<>(written);
        all.putAll(parameters);
        if (isSet(all, "list_files")
                && !(isSet(all, "remote_src") && String.valueOf(all.get("src")).startsWith("/"))) {
            // The host does not keep an archive that the step has transferred.
            observed.remove("files");
        }
        var constants = listConstants(module, all);
        if (module.equals("file") && written.get("src") instanceof String source) {
            // The step has the absolute source of a hard link, but Ansible does not report that.
            constants.put("src", new HostPaths(scope).expand(source));
        }
        TextModules.findWarning(module, written, parameters)
                .ifPresent(text -> constants.put("warnings", List.of(text)));
        return Optional.of(new ModuleResult(scope, constants, observed, all, subject));
    }

    private static boolean isSet(Map<String, Object> arguments, String flag) {
        return ModuleArguments.parseBoolean(arguments.getOrDefault(flag, false)).orElse(false);
    }

    private static String listObservableFields(String module) {
        return switch (module) {
            case "copy", "template" -> PATH_FIELDS + " checksum md5sum backup_file";
            case "get_url" -> PATH_FIELDS + " checksum_src md5sum backup_file";
            case "file" -> PATH_FIELDS + " warnings";
            case "tempfile" -> PATH_FIELDS;
            case "unarchive" -> PATH_FIELDS + " files";
            case "fetch" -> "checksum remote_checksum md5sum";
            case "lineinfile" -> "msg backup found";
            case "blockinfile", "replace" -> "msg backup_file";
            case "service", "systemd", "systemd_service" -> "status";
            case "user" -> "uid group comment home shell";
            case "group" -> "gid";
            default -> "";
        };
    }

    private static Map<String, Object> listConstants(String module, Map<String, Object> parameters) {
        var fields = new HashMap<String, Object>();
        List<String> repeated = switch (module) {
            case "user", "group", "service", "systemd", "systemd_service" -> List.of("name", "state", "enabled");
            case "apt_repository" -> List.of("repo", "state");
            case "get_url" -> List.of("url");
            case "file" -> List.of("src");
            default -> List.of();
        };
        for (var name : repeated) {
            var value = parameters.get(name);
            if (value != null) {
                fields.put(name, value);
            }
        }
        fields.computeIfPresent("state", (_, state) -> state.toString().replaceFirst("restarted|reloaded", "started"));
        if (module.matches("user|group|apt_repository")) {
            fields.putIfAbsent("state", "present");
        }
        if (module.equals("reboot")) {
            fields.put("rebooted", true);
        }
        return fields;
    }

    /** Returns a source for check mode, which must neither write a backup nor describe content that it has not written. */
    ModuleResult withoutEditFields() {
        var kept = new TreeSet<>(observed);
        kept.removeIf(field -> field.matches("msg|found|backup.*|checksum.*|md5sum"));
        return new ModuleResult(scope, constants, kept, parameters, subject);
    }

    /** Returns whether the stage must end before the step too. */
    boolean needsEarlierState() {
        return !Collections.disjoint(observed, List.of("msg", "found", "status", "diff", "backup", "backup_file"));
    }

    private boolean countsReplacements() {
        return observed.contains("msg") && scope.task.getModule().equals("replace");
    }

    Before readBefore() {
        if (!scope.expansion.stages.isUpToDate()) {
            return Before.UNKNOWN;
        }
        var state = readState();
        Optional<FileReport.Snapshot> snapshot = observed.contains("diff") || countsReplacements()
                ? Optional.of(createFileReport().takeSnapshot(countsReplacements()))
                : Optional.empty();
        boolean needsBackup =
                isSet(parameters, "backup") && !Collections.disjoint(observed, List.of("backup", "backup_file"));
        if (!needsBackup || !state.containsKey("checksum")) {
            return new Before(state, Optional.empty(), snapshot);
        }
        // The kubelet would start a backup in its directory of manifests, unless the name begins with a dot.
        var path = subject.get();
        int name = path.lastIndexOf('/') + 1;
        var number = scope.expansion.createResultName().replaceAll("\\D", "");
        return new Before(
                state,
                Optional.of(path.substring(0, name) + "." + path.substring(name) + "." + scope.expansion.run.id() + "."
                        + number + "~"),
                snapshot);
    }

    Outcome.Change createBackupStep(Before before) {
        return StepModules.createStep(
                scope,
                "copy",
                Map.of(
                        "src",
                        subject.get(),
                        "remote_src",
                        true,
                        "dest",
                        before.backup().orElseThrow(),
                        "mode",
                        "preserve",
                        "owner",
                        before.state().getOrDefault("uid", ""),
                        "group",
                        before.state().getOrDefault("gid", "")));
    }

    /** Returns the step that removes the backup again, if the task has left the content as it was. */
    Optional<Outcome.Change> findBackupRemoval(Before before, Map<Object, Object> fields) {
        return before.backup()
                .filter(path -> !fields.containsValue(path))
                .map(path -> StepModules.createStep(scope, "file", Map.of("path", path, "state", "absent")));
    }

    /** Adds the fields of a step that has just succeeded. */
    void addFields(Before before, Map<Object, Object> result) {
        result.putAll(new TreeMap<>(constants));
        if (scope.task.getModule().equals("copy")) {
            // Ansible removes this argument from its result.
            markUndefined(result, Set.of("content"));
        }
        if (observed.isEmpty()) {
            return;
        }
        var after = observed.contains("status") ? before.state() : readState();
        var values = new TreeMap<String, Object>();
        var numbers = scope.task.getModule().equals("user") ? "uid|group" : "uid|gid|size";
        after.forEach((name, text) -> values.put(name, name.matches(numbers) ? Values.parseJson(text) : text));
        boolean hasNewContent = !Objects.equals(before.state().get("checksum"), after.get("checksum"));
        var backup = before.backup().filter(_ -> hasNewContent);
        backup.ifPresent(path -> values.put("backup_file", path));
        values.put("backup", backup.orElse(""));
        values.put("status", before.state());
        values.put("checksum_src", values.getOrDefault("checksum", JinjaValue.None.NONE));
        values.put("remote_checksum", values.getOrDefault("checksum", JinjaValue.None.NONE));
        values.put("found", countLines(before.state()) - countLines(after));
        var replacements = before.snapshot()
                .filter(_ -> countsReplacements())
                .flatMap(FileReport.Snapshot::content)
                .flatMap(text -> TextModules.describeReplacements(parameters, text, hasNewContent));
        if (countsReplacements() && replacements.isEmpty()) {
            result.put(LazyMap.UNAVAILABLE_KEYS, List.of("*", "msg"));
        } else {
            values.put("msg", describeEdit(before.state(), after, hasNewContent, replacements));
        }
        if (observed.contains("files") && isSet(parameters, "list_files")) {
            listArchiveMembers().ifPresent(names -> values.put("files", names));
        }
        // Nothing is concluded if the host has not answered.
        values.keySet().retainAll(after.isEmpty() ? Set.of() : observed);
        result.putAll(values);
        // An observed field without a value is undefined in Ansible too.
        var known = new TreeSet<>(observed);
        if (!observed.contains("diff")
                || before.snapshot().isEmpty()
                || !createFileReport().addDiff(before.snapshot().get(), result)) {
            known.remove("diff");
        }
        addFileWarnings(result);
        markUndefined(result, known);
    }

    /** Adds the fields of a step that has just failed. */
    void addFailureFields(Map<Object, Object> result) {
        if (scope.task.getModule().matches("file|copy") && scope.expansion.stages.isUpToDate()) {
            result.putAll(constants);
            createFileReport().explainFailure(result);
            addFileWarnings(result);
        }
    }

    private void addFileWarnings(Map<Object, Object> result) {
        if (scope.task.getModule().equals("file") && observed.contains("warnings")) {
            createFileReport().addWarnings(result);
        }
    }

    private FileReport createFileReport() {
        return new FileReport(scope, parameters, subject.get());
    }

    private static void markUndefined(Map<Object, Object> result, Set<String> names) {
        var unavailable = new ArrayList<>(Values.toList(result.getOrDefault(LazyMap.UNAVAILABLE_KEYS, List.of("*"))));
        names.forEach(name -> unavailable.add("!" + name));
        result.put(LazyMap.UNAVAILABLE_KEYS, unavailable);
    }

    private Optional<List<String>> listArchiveMembers() {
        var archive = String.valueOf(parameters.get("src"));
        var options = new ExtractionOptions(listParameter("include"), listParameter("exclude"), List.of());
        var tar = new ArrayList<String>();
        // The step has checked these options.
        tar.addAll(CommandText.splitCommandLine(String.join(" ", listParameter("extra_opts"))));
        tar.addAll(options.toTarArguments().orElseThrow());
        var script = CommandModules.readScript("members");
        var read = HostReads.createScript(
                script,
                "members",
                archive,
                CommandText.formatCommandLine(tar),
                CommandText.formatCommandLine(options.toZipArguments(archive).orElseThrow()));
        return scope.expansion
                .reads
                .read(new TaskUser(scope).findHost(), read)
                .filter(output -> !output.truncated())
                .map(output ->
                        output.stdout().lines().filter(name -> !name.isEmpty()).toList());
    }

    private List<String> listParameter(String name) {
        return CommandModules.splitList(parameters.getOrDefault(name, List.of()));
    }

    /** Returns the {@code msg} of lineinfile, blockinfile and replace. */
    private String describeEdit(
            Map<String, String> before,
            Map<String, String> after,
            boolean hasNewContent,
            Optional<String> replacements) {
        boolean isBlock = scope.task.getModule().equals("blockinfile");
        boolean removes = "absent".equals(parameters.get("state"));
        boolean existed = before.containsKey("checksum");
        if (!existed && removes) {
            return isBlock ? "File " + subject.get() + " not present" : "file not present";
        }
        var parts = new ArrayList<String>();
        if (replacements.isPresent()) {
            replacements.filter(text -> !text.isEmpty()).ifPresent(parts::add);
        } else if (hasNewContent && isBlock) {
            var edit = removes || parameters.getOrDefault("block", "").equals("") ? "Block removed" : "Block inserted";
            parts.add(existed ? edit : "File created");
        } else if (hasNewContent && removes) {
            parts.add((countLines(before) - countLines(after)) + " line(s) removed");
        } else if (hasNewContent) {
            long added =
                    Math.max(1, String.valueOf(parameters.get("line")).lines().count());
            parts.add(countLines(after) - countLines(before) >= added ? "line added" : "line replaced");
        }
        var initial = existed ? before : Map.of("mode", "0644", "owner", "root", "group", "root");
        if (Stream.of("mode", "owner", "group")
                .anyMatch(
                        name -> parameters.containsKey(name) && !Objects.equals(initial.get(name), after.get(name)))) {
            parts.add("ownership, perms or SE linux context changed");
        }
        return String.join(" and ", parts);
    }

    private static long countLines(Map<String, String> state) {
        return Long.parseLong(state.getOrDefault("lines", "0"));
    }

    private Map<String, String> readState() {
        var module = scope.task.getModule();
        return switch (module) {
            case "service", "systemd", "systemd_service" -> read("unit", subject.get());
            case "user", "group" -> read("account", module, subject.get());
            case "file", "unarchive" -> read("written", subject.get(), "", "false");
            case "fetch" -> read("written", String.valueOf(parameters.get("src")), "-L", "true");
            default -> read("written", subject.get(), "-L", "true");
        };
    }

    /** Runs a script, whose name is the first word. */
    private Map<String, String> read(String... words) {
        var output = scope.expansion.reads.read(
                new TaskUser(scope).findHost(), HostReads.createScript(CommandModules.readScript(words[0]), words));
        return parseProperties(output.map(CommandResult::stdout).orElse(""));
    }

    static Map<String, String> parseProperties(String text) {
        var properties = new TreeMap<String, String>();
        for (var line : text.lines().toList()) {
            var parts = line.split("=", 2);
            if (parts.length == 2) {
                properties.put(parts[0], parts[1]);
            }
        }
        return properties;
    }
}
