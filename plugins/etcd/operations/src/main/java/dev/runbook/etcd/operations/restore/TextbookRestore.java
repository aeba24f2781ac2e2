package dev.runbook.etcd.operations.restore;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A list of steps in which {@code restart-kubelet} starts the restored members, as in "Restoring an etcd cluster" in
 * the Kubernetes documentation. Taken literally, that procedure lets each kubelet replace its member at an unknown time,
 * while old members still run. This class adds the missing steps of {@code restore.yml}, so that both runbooks have the
 * same checks and the same rollback.
 */
final class TextbookRestore {
    /** The keys that decide whether a step runs. An added step takes them from the step that implies it. */
    private static final List<String> CONDITION_KEYS = List.of("when", "tags", "vars");

    private final List<Mapping> steps;
    private final Mapping restore;
    private final Mapping restart;

    /** The key {@code restore}. A problem in an added step is reported at its position. */
    private final Scalar origin;

    private TextbookRestore(List<Mapping> steps, Mapping restore, Mapping restart) {
        this.steps = steps;
        this.restore = restore;
        this.restart = restart;
        this.origin = restore.findMappingEntry("restore").orElseThrow().key();
    }

    /** Returns empty if the steps are no restore, or if the author may switch or start the members explicitly. */
    static Optional<TextbookRestore> find(List<YamlValue> items) {
        var steps = new ArrayList<Mapping>();
        for (var item : items) {
            if (!(item instanceof Mapping step)) {
                return Optional.empty();
            }
            steps.add(step);
        }
        int restore = findStep(steps, 0, "restore");
        int restart = findStep(steps, restore, "restart-kubelet");
        if (restart == steps.size()
                || findStep(steps, restore, "switch-data", "start-etcd") < steps.size()
                || findStep(steps, restore, "include", "block") < restart) {
            return Optional.empty();
        }
        return Optional.of(new TextbookRestore(steps, steps.get(restore), steps.get(restart)));
    }

    /** Returns the steps of the author together with the added steps. Call this method only once. */
    List<YamlValue> complete(boolean hasAllowInput) {
        addStopOfMembers();
        addPreflightChecks(hasAllowInput);
        addCommitAndFinalChecks();
        addStartOfMembers();
        return List.copyOf(steps);
    }

    /** The members stop before their manifests change, so that not even a reboot starts a restored member too early. */
    private void addStopOfMembers() {
        int first = findStep(steps, 0, "stop-apiserver", "restore");
        if (findStep(steps, 0, "stop-etcd") > steps.indexOf(restart)) {
            steps.add(
                    findStep(steps, first, "patch-manifest", "restart-kubelet"),
                    createStep(restore, "Stop every member", "stop-etcd"));
        }
    }

    private void addPreflightChecks(boolean hasAllowInput) {
        int first = findStep(steps, 0, "stop-apiserver", "stop-etcd", "snapshot", "restore");
        for (var step : steps.subList(0, steps.indexOf(restore))) {
            if (findSnapshot(step, "preflight").isPresent()) {
                return;
            }
        }
        var parameters = new ArrayList<MappingEntry>();
        findSnapshot(restore, "restore").ifPresent(parameters::add);
        if (hasAllowInput) {
            parameters.add(createEntry("allow", "{{ inputs.allow }}"));
        }
        var step = createStep(
                restore, "Run pre-flight checks on every node", "preflight", parameters.toArray(MappingEntry[]::new));
        steps.add(first, replaceEntry(step, "hosts", createEntry("hosts", "etcd:kube_control_plane")));
    }

    private void addCommitAndFinalChecks() {
        int started = steps.indexOf(restart);
        int end = findStep(steps, started, "start-apiserver");
        if (end == steps.size()) {
            // The linter reports the missing steps.
            return;
        }
        var startApi = steps.get(end);
        var verifyApi = createStep(
                startApi,
                "Verify the API servers",
                "verify",
                createEntry("etcd", false),
                createEntry("api_server", true));
        steps.addAll(
                end + 1,
                List.of(
                        replaceEntry(verifyApi, "if_present", createEntry("if_present", true)),
                        createStep(restore, "Run post-restore checks", "post-restore-checks"),
                        createStep(
                                restore,
                                "Verify that etcd accepts writes",
                                "verify",
                                createEntry("etcd", false),
                                createEntry("writes", true))));
        steps.add(
                end,
                createStep(
                        restore,
                        "Release the leader leases of the controller-manager and scheduler",
                        "release-leader-leases"));
        if (findStep(steps, started, "commit") == steps.size()) {
            steps.add(end, createStep(restore, "Commit", "commit"));
        }
        if (findStep(steps, started, "verify") >= end) {
            steps.add(started + 1, createStep(restore, "Verify the restored cluster", "verify"));
        }
    }

    /** {@code stop-apiserver} has stopped the kubelets, so {@code start-etcd} completes their restart. */
    private void addStartOfMembers() {
        var id = "restore_on_line_" + origin.position().line();
        if (restore.findMappingEntry("id").map(MappingEntry::value).orElse(null) instanceof Scalar declared) {
            id = declared.text();
        } else {
            steps.set(steps.indexOf(restore), replaceEntry(restore, "id", createEntry("id", id)));
        }
        var type = restart.findMappingEntry("restart-kubelet").orElseThrow();
        var start =
                replaceEntry(restart, type.name(), new MappingEntry(type.key().withText("start-etcd"), type.value()));
        int index = steps.indexOf(restart);
        steps.set(
                index,
                replaceEntry(start, "name", restart.findMappingEntry("name").orElse(createEntry("name", type.name()))));
        var flags = createMappingEntry(
                "flags",
                createEntry("initial-cluster", "{{ steps." + id + ".initial_cluster }}"),
                createEntry("initial-cluster-state", "existing"));
        steps.addAll(
                index,
                List.of(
                        createStep(
                                restore,
                                "Write the full member list into every member's configuration",
                                "patch-manifest",
                                flags),
                        createStep(restore, "Move the old data to a backup directory", "switch-data")));
    }

    /** Returns the index of the next step that has one of the keys, or the number of steps if there is none. */
    private static int findStep(List<Mapping> steps, int from, String... keys) {
        for (int index = from; index < steps.size(); index++) {
            for (var key : keys) {
                if (steps.get(index).findMappingEntry(key).isPresent()) {
                    return index;
                }
            }
        }
        return steps.size();
    }

    /** Returns the parameter {@code snapshot}, which may also be written in the short form {@code restore: FILE}. */
    private Optional<MappingEntry> findSnapshot(Mapping step, String type) {
        var parameters = step.findMappingEntry(type).map(MappingEntry::value).orElse(null);
        if (parameters instanceof Scalar path && !path.isNull()) {
            return Optional.of(new MappingEntry(origin.withText("snapshot"), path));
        }
        return parameters instanceof Mapping fields ? fields.findMappingEntry("snapshot") : Optional.empty();
    }

    /** Creates a step that runs on the same hosts and under the same conditions as the step that implies it. */
    private Mapping createStep(Mapping impliedBy, String name, String type, MappingEntry... parameters) {
        var entries = new ArrayList<>(List.of(createEntry("name", name), createMappingEntry(type, parameters)));
        impliedBy.findMappingEntry("hosts").ifPresent(entries::add);
        CONDITION_KEYS.forEach(key -> impliedBy.findMappingEntry(key).ifPresent(entries::add));
        return new Mapping(impliedBy.position(), entries);
    }

    private static Mapping replaceEntry(Mapping step, String key, MappingEntry replacement) {
        var entries = new ArrayList<>(step.entries());
        entries.removeIf(entry -> entry.name().equals(key));
        entries.add(replacement);
        return new Mapping(step.position(), entries);
    }

    private MappingEntry createMappingEntry(String key, MappingEntry... entries) {
        return new MappingEntry(origin.withText(key), new Mapping(origin.position(), List.of(entries)));
    }

    private MappingEntry createEntry(String key, String value) {
        return new MappingEntry(origin.withText(key), origin.withText(value));
    }

    private MappingEntry createEntry(String key, boolean value) {
        var text = origin.withText(String.valueOf(value));
        return new MappingEntry(
                origin.withText(key),
                new Scalar(text.position(), text.text(), text.style(), ScalarKind.BOOL, text.tag(), text.source()));
    }
}
