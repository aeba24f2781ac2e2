package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.text.MultiHostOutputLine;
import dev.runbook.etcd.backup.BackupCheckResult.TrialResult;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.cluster.probes.MemberWritableProbe;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.operations.restore.RestoreDrillTimer;
import dev.runbook.etcd.operations.restore.VerifyTrialApiServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the health checks that passed during a run, for the final summary. Only the latest check of each kind is
 * kept, because earlier results may be stale.
 */
public final class VerificationSummary {
    /**
     * The key under which health checks are stored if they passed despite an etcd alarm. The entry is removed when a
     * later write to etcd succeeds.
     */
    private static final String TOLERATED_ALARMS = "tolerated alarms";

    private final Map<Integer, Map<String, List<Action>>> intended = new HashMap<>();
    /** The description of each passed check, by host and by the subject of the check. */
    private final Map<String, Map<String, String>> verified = new LinkedHashMap<>();

    /** The descriptions of the checks that only a detailed summary lists. */
    private final Set<String> details = new HashSet<>();

    private final List<String> retained = new ArrayList<>();
    private Optional<String> remainingAlarm = Optional.empty();
    private TrialResult trialResult = TrialResult.NOT_TESTED;
    private boolean hasFailedDrill;
    private final RestoreDrillTimer drillTimer = new RestoreDrillTimer();

    public void processEvent(RunEvent event) {
        if (event instanceof RunEvent.StepIntended step) {
            intended.put(step.step(), step.actions());
        } else if (event instanceof RunEvent.RunPlanned planned) {
            // Read the actions from the plan record. A resumed run does not record the actions of already started steps
            // again.
            planned.plan().steps().forEach(step -> intended.put(step.index(), step.actions()));
        } else if (event instanceof RunEvent.StagePlanned staged) {
            staged.plan().steps().forEach(step -> intended.put(step.index(), step.actions()));
        } else if (event instanceof RunEvent.ActionEnded ended
                && ended.result().succeeded()
                && !ended.result().isSkipped()) {
            recordVerification(ended.host(), findAction(ended), ended.result());
            recordRetainedArtifact(ended.host(), findAction(ended));
            if (isEtcdWriteCheck(findAction(ended))
                    && ended.result() instanceof ActionResult.SuccessResult(var _, var note, var _, var _)) {
                remainingAlarm = note;
                if (note.isEmpty()) {
                    verified.values().forEach(checks -> checks.remove(TOLERATED_ALARMS));
                }
            }
            if (findAction(ended) instanceof VerifyTrialApiServer) {
                recordTrial(ended);
            }
            drillTimer
                    .accept(ended, findAction(ended))
                    .map(text -> trialResult == TrialResult.NOT_TESTED ? text + "; only etcd was tested" : text)
                    .ifPresent(text -> {
                        recordPassedCheck(ended.host(), text, text);
                        // The trial is a detail of a restore, but the main result of a drill.
                        details.remove(VerifyTrialApiServer.PASSED);
                    });
        }
    }

    /**
     * Returns a warning if a health check passed with a caveat, or if an action took long enough to affect clients.
     */
    public Optional<Problem> findWarning(RunEvent event) {
        if (event instanceof RunEvent.ActionEnded ended
                && ended.result().succeeded()
                && findAction(ended) instanceof VerifyTrialApiServer) {
            return VerifyTrialApiServer.findWarning(ended.host(), ended.result());
        }
        if (event instanceof RunEvent.ActionEnded ended
                && ended.result() instanceof ActionResult.SuccessResult(var took, var _, var _, var _)) {
            for (var capability : EtcdPlugin.CAPABILITIES) {
                var warning = capability.checkActionDuration(ended.host(), findAction(ended), took);
                if (warning.isPresent()) {
                    return warning;
                }
            }
        }
        return event instanceof RunEvent.ActionEnded ended
                        && ended.result() instanceof ActionResult.SuccessResult(var _, var note, var _, var _)
                        && findAction(ended) instanceof WaitForProbeAction
                ? note.map(text -> Problem.onHost(ended.host(), "verified-with-warnings", text, "")
                        .asWarning())
                : Optional.empty();
    }

    /** Returns what the last trial API server has found. */
    public TrialResult trialResult() {
        return trialResult;
    }

    /** Returns whether a drill has found errors in the data that the operator has not accepted. */
    public boolean hasFailedDrill() {
        return hasFailedDrill;
    }

    /** Returns advice about a tolerated etcd alarm that was still active during the last test write, if any. */
    public Optional<String> activeAlarmHint() {
        return remainingAlarm;
    }

    private void recordTrial(RunEvent.ActionEnded ended) {
        boolean passed =
                VerifyTrialApiServer.findWarning(ended.host(), ended.result()).isEmpty();
        hasFailedDrill |= ended.result().isIgnoredFailure();
        trialResult = passed ? TrialResult.PASSED : TrialResult.FOUND_ERRORS;
        if (passed) {
            recordPassedCheck(ended.host(), VerifyTrialApiServer.PASSED, VerifyTrialApiServer.PASSED);
            details.add(VerifyTrialApiServer.PASSED);
        }
    }

    private static boolean isEtcdWriteCheck(Action action) {
        return action instanceof WaitForProbeAction await && await.probe() instanceof MemberWritableProbe;
    }

    private Action findAction(RunEvent.ActionEnded ended) {
        return intended.getOrDefault(ended.step(), Map.of())
                .getOrDefault(ended.host(), List.of())
                .get(ended.index());
    }

    private void recordRetainedArtifact(String host, Action action) {
        if (action instanceof StreamSnapshot stream) {
            retained.add("retained: " + stream.target());
        } else if (action instanceof SaveSnapshot save) {
            retained.add("retained: " + host + ":" + save.path());
        } else if (action instanceof BackupAction backup) {
            retained.add("retained: " + backup.target().location());
        }
    }

    /** Returns a line for each snapshot and backup that the run created. These files are kept even if the run fails. */
    public List<String> retainedArtifacts() {
        return List.copyOf(retained);
    }

    private void recordVerification(String host, Action action, ActionResult result) {
        if (!(action instanceof WaitForProbeAction await
                && await.direction().appliesToNormalRun()
                && await.probe().runsOnController()
                && isFinalStateCheck(await.probe()))) {
            return;
        }
        var probe = await.probe();
        if (result.isIgnoredFailure()) {
            Optional.ofNullable(verified.get(host)).ifPresent(checks -> checks.remove(toCheckDeduplicationKey(probe)));
            return;
        }
        var caveat = result instanceof ActionResult.SuccessResult(var _, var note, var _, var _)
                ? note.map(text -> "; however, " + text).orElse("")
                : "";
        // An optional check that produced a warning does not count as passed. The warning is reported at the end of the
        // run.
        if (caveat.isEmpty()
                || !(probe.isAdvisory() || probe instanceof BestEffortConsistencyProbe || isEtcdWriteCheck(action))) {
            // If the test write succeeded without a warning, none of the tolerated etcd alarms was active.
            var proven = probe instanceof MemberWritableProbe(var access, var _)
                    ? new MemberWritableProbe(access, List.of())
                    : probe;
            recordPassedCheck(host, toCheckDeduplicationKey(proven), proven.describe() + caveat);
            if (isDetail(proven)) {
                details.add(proven.describe());
            }
        }
    }

    /**
     * Returns whether a probe verifies a host's health and belongs in the run summary. Probes that only control the
     * order of actions are excluded.
     */
    private static boolean isFinalStateCheck(Probe probe) {
        return !(probe.holdsThroughoutStep()
                || probe instanceof PeerPortOpenProbe
                || probe instanceof PeerPortClosedProbe);
    }

    private static boolean isDetail(Probe probe) {
        return probe instanceof AuthenticatedApiRequestProbe
                || probe instanceof LeaseRenewalProbe
                || (probe instanceof MemberStateProbe member
                        && member.expected().tolerated().isEmpty());
    }

    private static String toCheckDeduplicationKey(Probe probe) {
        return switch (probe) {
            case MemberStateProbe member
            when member.expected().tolerated().isPresent()
                    && member.expected().hash().isEmpty() -> TOLERATED_ALARMS;
            case MemberVersionProbe member -> "version of " + member.access().url();
            case MemberConsistencyProbe _, BestEffortConsistencyProbe _ -> "agreement";
            case KeyExistenceProbe key ->
                "key " + key.key() + " at " + key.access().url();
            case Probe _ -> probe.describe();
        };
    }

    private void recordPassedCheck(String host, String subject, String description) {
        verified.computeIfAbsent(host, _ -> new LinkedHashMap<>()).put(subject, description);
    }

    /** Returns one sentence for each check that passed on each host. */
    public List<String> describePassedChecks() {
        return new TreeMap<>(verified)
                .entrySet().stream()
                        .flatMap(host -> host.getValue().values().stream().map(check -> host.getKey() + ": " + check))
                        .toList();
    }

    /**
     * Formats the passed checks under a heading, with one line for each check and its hosts. Returns no lines if no
     * check passed.
     */
    public List<String> render() {
        var byHost = new TreeMap<String, List<String>>();
        verified.forEach((host, checks) -> byHost.put(host, List.copyOf(checks.values())));
        return render(byHost);
    }

    /** Formats the passed checks without the IDs, hashes and URLs of single members. */
    public List<String> renderBriefly() {
        var byHost = new TreeMap<String, List<String>>();
        verified.forEach((host, checks) -> byHost.put(
                host,
                checks.values().stream()
                        .filter(check -> !details.contains(check))
                        .map(check ->
                                check.replaceFirst("^the member at https?://127\\.0\\.0\\.1:2379 ", "the member "))
                        .toList()));
        var lines = MultiHostOutputLine.mergePreservingIds(byHost).stream()
                .map(line -> "Verified on " + line.format())
                .toList();
        return lines.isEmpty() ? render() : lines;
    }

    private static List<String> render(Map<String, List<String>> byHost) {
        var checks = MultiHostOutputLine.mergePreservingIds(byHost).stream()
                .map(line -> "  " + line.format())
                .toList();
        return checks.isEmpty()
                ? checks
                : Stream.concat(Stream.of("Verified:"), checks.stream()).toList();
    }
}
