package dev.runbook.ansible.files;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.module.ModuleContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The result of a step that edits a text file. The messages are Ansible's, because a playbook may search them. */
abstract class EditReport extends PathReport {

    private static final Script READABLE = new Script(EditReport.class, "readable");

    /** Creates a report that can also observe the given fields. */
    EditReport(ModuleContext context, FileRequest request, String observable) {
        super(context, request, "msg diff " + observable);
    }

    /** Returns the part of {@code msg} about the content, which may be the empty string. Returns empty if it is unknown. */
    abstract Optional<String> describeEdit(Map<String, String> after);

    /** Returns the word with which the message about a missing file begins. */
    String nameOfPath() {
        return "Path";
    }

    final boolean existed() {
        return before.containsKey("checksum");
    }

    static long countLines(Map<String, String> state) {
        return Long.parseLong(state.getOrDefault("lines", "0"));
    }

    @Override
    void describe(Map<String, String> after, Map<String, Object> fields) {
        var edit = describeEdit(after).orElse(null);
        if (edit == null) {
            return;
        }
        var parts = new ArrayList<String>();
        if (!edit.isEmpty()) {
            parts.add(edit);
        }
        var initial = existed() ? before : Map.of("mode", "0644", "owner", "root", "group", "root");
        if ((existed() || !request.removes())
                && request.attributes().stream()
                        .anyMatch(name -> !Objects.equals(initial.get(name), after.get(name)))) {
            parts.add("ownership, perms or SE linux context changed");
        }
        fields.put("msg", String.join(" and ", parts));
    }

    @Override
    void findDiff(PathInspector.Snapshot earlier) {
        compareContent(earlier).ifPresent(content -> {
            var changed = createInspector().compareAttributes(earlier);
            var attributes = changed.after().isEmpty() ? new TreeMap<String, Object>() : changed.toMap();
            setDiff(Optional.of(List.of(
                    addHeaders(content, subject() + " (content)"),
                    addHeaders(attributes, subject() + " (file attributes)"))));
        });
    }

    static Map<String, Object> addHeaders(Map<String, Object> diff, String header) {
        diff.put("before_header", header);
        diff.put("after_header", header);
        return diff;
    }

    @Override
    public void addFields(Ending ending, Map<Object, Object> result) {
        super.addFields(ending, result);
        if (!ending.hasFailed()) {
            return;
        }
        var cause = READABLE.run(context.host(), subject())
                .map(CommandResult::stdout)
                .orElse("");
        if (cause.equals("directory")) {
            result.put("msg", "Path " + subject() + " is a directory !");
            result.put("rc", 256L);
        } else if (cause.equals("missing") && !Conversions.isSet(context.givenArguments(), "create")) {
            result.put("msg", nameOfPath() + " " + subject() + " does not exist !");
            result.put("rc", 257L);
        }
    }
}
