package dev.runbook.ansible.files;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.module.ModuleContext;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The result of a step that changes one path. Some of its fields compare the path before and after the step. */
class PathReport extends ModuleReport {
    static final String STATUS_FIELDS = "uid gid owner group mode size state";
    static final Script WRITTEN = new Script(PathReport.class, "written");

    final FileRequest request;

    /** The output of written.sh before the step, if a field needs it. */
    Map<String, String> before = Map.of();

    Optional<PathInspector.Snapshot> snapshot = Optional.empty();

    private Optional<Object> diff = Optional.empty();
    private boolean isDiffKnown;

    PathReport(ModuleContext context, FileRequest request, String observable) {
        super(context, observable);
        this.request = request;
        if (context.keywords().checkMode().orElse(false)) {
            // Check mode must neither write a backup nor describe content that it has not written.
            observed.removeIf(field -> field.matches("msg|found|backup.*|checksum.*|md5sum"));
        }
    }

    /** Returns the path that the step has written. */
    String subject() {
        return request.path();
    }

    /** Runs written.sh. */
    Map<String, String> readState() {
        return WRITTEN.readProperties(context.host(), subject(), "-L", "true");
    }

    PathInspector createInspector() {
        return new PathInspector(context, request, subject(), /* changesEntry= */ false);
    }

    /** Returns whether a field other than the diff needs the text of the file before the step. */
    boolean needsEarlierText() {
        return false;
    }

    /** Adds the module's own fields, given the output of written.sh after the step. */
    void describe(Map<String, String> after, Map<String, Object> fields) {}

    /** Calls {@link #setDiff} if it can determine the diff, given a snapshot that has its properties and its content. */
    void findDiff(PathInspector.Snapshot earlier) {}

    /** Sets the field {@code diff}, or notes that Ansible's result has none. */
    final void setDiff(Optional<Object> value) {
        diff = value;
        isDiffKnown = true;
    }

    /** Reads the file after the step for a diff of its content. Returns empty if that diff cannot be determined. */
    final Optional<Map<String, Object>> compareContent(PathInspector.Snapshot earlier) {
        var inspector = createInspector();
        if (inspector.isInCheckMode()) {
            return Optional.empty();
        }
        var later = inspector.takeSnapshot(/* needsText= */ false);
        if (later.content().isEmpty()) {
            return Optional.empty();
        }
        if (context.keywords().showsDiff() && (earlier.isPrivate() || later.isPrivate())) {
            context.markResultPrivate();
        }
        return Optional.of(new TreeMap<>(Map.of(
                "before",
                earlier.content().orElseThrow(),
                "after",
                later.content().get())));
    }

    static boolean differs(Map<String, Object> content) {
        return !Objects.equals(content.get("before"), content.get("after"));
    }

    final boolean hasNewContent(Map<String, String> after) {
        return !Objects.equals(before.get("checksum"), after.get("checksum"));
    }

    @Override
    public boolean needsEarlierState() {
        return !Collections.disjoint(observed, List.of("msg", "found", "diff", "backup", "backup_file"));
    }

    @Override
    public void prepare() {
        if (!context.host().isUpToDate()) {
            return;
        }
        before = readState();
        if (observed.contains("diff") || needsEarlierText()) {
            snapshot = Optional.of(createInspector().takeSnapshot(needsEarlierText()));
        }
    }

    @Override
    protected Map<String, Object> observe() {
        var after = readState();
        var fields = toFields(after, "uid|gid|size");

        describe(after, fields);
        if (after.isEmpty()) {
            // Nothing is concluded if the host has not answered.
            fields.clear();
        }
        diff = Optional.empty();
        isDiffKnown = false;
        if (observed.contains("diff")) {
            snapshot.filter(earlier ->
                            !earlier.properties().isEmpty() && earlier.content().isPresent())
                    .ifPresent(this::findDiff);
        }
        diff.ifPresent(value -> fields.put("diff", value));
        return fields;
    }

    @Override
    protected Set<String> listKnownFields() {
        var known = new TreeSet<>(observed);
        if (!isDiffKnown) {
            known.remove("diff");
        }
        return known;
    }
}
