package dev.runbook.etcd.doctor.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Withholds every step that loses data, unless two independent sources support each of its premises, both now and in an
 * earlier examination.
 *
 * @param earlier the causes from the earlier examination, or an empty list if there was none
 */
record DataLossGuard(List<Cause> earlier, ShellCommandBuilder commands) {
    Cause review(Cause cause) {
        var premises = streamPremises(cause).toList();
        var evidence = new ArrayList<>(cause.evidence());
        premises.forEach(premise -> evidence.add(describeSupport(premise) + ": " + premise.describe() + "."));
        var steps = new ArrayList<>(cause.steps());
        boolean withheld = steps.removeIf(step -> step.losesData()
                && (step.premises().isEmpty() || !step.premises().stream().allMatch(this::isConfirmed)));
        if (withheld) {
            steps.add(NextStep.createInspectionStep(
                    "The fix would lose data, and the evidence is not sufficient for that. Do not restore or restart"
                            + " etcd yet. Check the unconfirmed statements on the hosts, and run doctor again.",
                    commands.formatSubcommand(List.of("doctor"), List.of())));
        }
        return premises.isEmpty() && !withheld
                ? cause
                : new Cause(
                        cause.kind(),
                        cause.severity(),
                        cause.hosts(),
                        (withheld ? "unconfirmed: " : "") + cause.summary(),
                        evidence,
                        steps);
    }

    private static Stream<Premise> streamPremises(Cause cause) {
        return cause.steps().stream().flatMap(step -> step.premises().stream()).distinct();
    }

    private boolean isConfirmed(Premise premise) {
        return premise.isCorroborated()
                && earlier.stream()
                        .flatMap(DataLossGuard::streamPremises)
                        .anyMatch(before ->
                                before.isCorroborated() && before.statement().equals(premise.statement()));
    }

    private String describeSupport(Premise premise) {
        if (isConfirmed(premise)) {
            return "Observed twice";
        }
        return premise.isCorroborated() ? "Observed only once" : "Not confirmed by a second source";
    }
}
