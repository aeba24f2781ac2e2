package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.AddedStep;
import dev.runbook.engine.language.AddedStep.Flag;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepListEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A sequence of steps in which {@code restart-kubelet} starts the restored members, as in "Restoring an etcd cluster" in
 * the Kubernetes documentation. Taken literally, that procedure lets each kubelet replace its member at an unknown time,
 * while old members still run. This class adds the missing steps of {@code restore.yml}, so that both runbooks have the
 * same checks and the same rollback.
 */
final class TextbookRestore {
    /** The step types that decide which steps are added, and where. */
    private static final String[] PROCEDURE_TYPES = {
        "preflight",
        "stop-apiserver",
        "snapshot",
        "restore",
        "stop-etcd",
        "patch-manifest",
        "restart-kubelet",
        "verify",
        "commit",
        "start-apiserver"
    };

    private final StepListEditor editor;
    private final List<Step> steps;

    // These are positions in the steps. The position of an absent step is the number of steps.
    private final int restore;
    private final int restart;
    private final int startApi;

    private TextbookRestore(StepListEditor editor, List<Step> steps) {
        this.editor = editor;
        this.steps = steps;
        restore = findStep(steps, 0, "restore");
        restart = findStep(steps, restore, "restart-kubelet");
        startApi = findStep(steps, restart, "start-apiserver");
    }

    /** Returns the restores in which the author neither switches nor starts the members explicitly. */
    static List<TextbookRestore> findAll(StepListEditor editor) {
        var found = new ArrayList<TextbookRestore>();
        var rest = editor.steps();
        while (findStep(rest, 0, "restore") < rest.size()) {
            int restore = findStep(rest, 0, "restore");
            int end = findStep(rest, restore + 1, "restore");
            if (end < rest.size()) {
                // The steps after the API servers have started prepare the next restore.
                end = Math.min(end, findStep(rest, restore, "start-apiserver") + 1);
            }
            var candidate = new TextbookRestore(editor, rest.subList(0, end));
            if (candidate.needsCompletion()) {
                found.add(candidate);
            }
            rest = rest.subList(end, rest.size());
        }
        return found;
    }

    private boolean needsCompletion() {
        return restart < steps.size()
                && findStep(steps, restore, "switch-data") == steps.size()
                && findStep(steps, restore, "start-etcd") >= startApi;
    }

    void complete() {
        var obstacle = findObstacle();
        if (obstacle.isPresent()) {
            editor.report(obstacle.get());
            return;
        }
        addPreflightChecks();
        addTrial();
        addStopOfMembers();
        addStartOfMembers();
        // Without start-apiserver, the linter reports the missing steps.
        if (startApi < steps.size()) {
            addCommitAndFinalChecks();
        }
    }

    /** Finds a step next to which an added step would not run exactly once whenever the restore runs. */
    private Optional<Problem> findObstacle() {
        int first = findStep(steps, 0, "preflight", "stop-apiserver", "stop-etcd", "snapshot", "restore");
        int last = startApi < steps.size() ? startApi : restart;
        for (var step : steps.subList(first, last + 1)) {
            if (!hasType(step, PROCEDURE_TYPES)) {
                continue;
            }
            if (step.findEnclosingRollingUpdateBlock().isPresent()) {
                return refuse(step, "is in a serial block", "move the step out of the block, or remove `serial`");
            }
            if (!editor.isInSameSection(step, steps.get(restore))) {
                return refuse(
                        step,
                        "is separated from the restore step by a `rescue` or `always` section",
                        "move the steps of the restore out of that section. If a step fails, the run rolls back");
            }
            if (hasType(step, "restore", "restart-kubelet") && editor.hasLoop(step)) {
                return refuse(step, "has a loop", "remove the loop");
            }
        }
        return Optional.empty();
    }

    private static Optional<Problem> refuse(Step step, String reason, String hint) {
        return Optional.of(Problem.at(
                step.call().position(),
                "not-supported",
                "cannot add the steps that make this restore safe, because this "
                        + step.call().type().name() + " step " + reason,
                hint));
    }

    private void addPreflightChecks() {
        for (var step : steps.subList(0, restore)) {
            if (hasType(step, "preflight") && editor.hasParameter(step, "snapshot")) {
                return;
            }
        }
        editor.addBefore(
                steps.get(findStep(steps, 0, "stop-apiserver", "stop-etcd", "snapshot", "restore")),
                new AddedStep(
                                steps.get(restore),
                                "Run pre-flight checks on every node",
                                "preflight",
                                Map.of(
                                        "snapshot", new AddedStep.OriginParameter("snapshot"),
                                        "allow", new AddedStep.Input("allow")))
                        .onHosts("etcd:kube_control_plane"));
    }

    /** The {@code restore} step has no trial if the API is already unavailable. */
    private void addTrial() {
        int stop = findStep(steps, 0, "stop-apiserver", "stop-etcd");
        if (stop < restore && findStep(steps, 0, TryApiServerStep.NAME) > stop) {
            editor.addBefore(
                    steps.get(stop),
                    new AddedStep(
                                    steps.get(restore),
                                    "Test the snapshot with a trial API server",
                                    TryApiServerStep.NAME,
                                    Map.of("snapshot", new AddedStep.OriginParameter("snapshot")))
                            .onHosts("etcd:kube_control_plane"));
        }
    }

    /** The members stop before their manifests change, so that not even a reboot starts a restored member too early. */
    private void addStopOfMembers() {
        if (findStep(steps, 0, "stop-etcd") > restart) {
            int first = findStep(steps, 0, "stop-apiserver", "restore");
            editor.addBefore(
                    steps.get(findStep(steps, first, "patch-manifest", "restart-kubelet")),
                    createStep("Stop every member", "stop-etcd"));
        }
    }

    /** {@code stop-apiserver} has stopped the kubelets, so {@code start-etcd} completes their restart. */
    private void addStartOfMembers() {
        var start = steps.get(restart);
        var flags = new AddedStep.Fields(Map.of(
                "initial-cluster", new AddedStep.OriginOutput("initial_cluster"),
                "initial-cluster-state", new AddedStep.Text("existing")));
        editor.addBefore(
                start,
                new AddedStep(
                        steps.get(restore),
                        "Write the full member list into every member's configuration",
                        "patch-manifest",
                        Map.of("flags", flags)));
        editor.addBefore(start, createStep("Move the old data to a backup directory", "switch-data"));
        editor.replaceType(start, "start-etcd");
    }

    private void addCommitAndFinalChecks() {
        var end = steps.get(startApi);
        if (findStep(steps, restart, "verify") > startApi) {
            editor.addAfter(steps.get(restart), createStep("Verify the restored cluster", "verify"));
        }
        if (findStep(steps, restart, "commit") == steps.size()) {
            editor.addBefore(end, createStep("Commit", "commit"));
        }
        editor.addBefore(
                end,
                createStep(
                        "Release the leader leases of the controller-manager and scheduler", "release-leader-leases"));
        editor.addAfter(
                end,
                createVerification(end, "Verify the API servers", "api_server").onlyIfPresent());
        editor.addAfter(end, createStep("Run post-restore checks", "post-restore-checks"));
        editor.addAfter(end, createVerification(steps.get(restore), "Verify that etcd accepts writes", "writes"));
    }

    private AddedStep createStep(String name, String type) {
        return new AddedStep(steps.get(restore), name, type, Map.of());
    }

    private static AddedStep createVerification(Step origin, String name, String check) {
        return new AddedStep(origin, name, "verify", Map.of("etcd", new Flag(false), check, new Flag(true)));
    }

    /** Returns the position of the next step that has one of the types, or the number of steps if there is none. */
    private static int findStep(List<Step> steps, int from, String... types) {
        for (int index = from; index < steps.size(); index++) {
            if (hasType(steps.get(index), types)) {
                return index;
            }
        }
        return steps.size();
    }

    private static boolean hasType(Step step, String... types) {
        return List.of(types).contains(step.call().type().name());
    }
}
