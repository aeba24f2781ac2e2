package dev.runbook.steps.stageetcd;

import dev.runbook.model.Problem;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.util.Map;
import java.util.Optional;

/** Whether a member can change to a release on its data: one MINOR at a time, from the patch release on that upstream asks for. */
record UpgradePath(ServingMember serving, EtcdVersion wanted) {
    /**
     * The first patch release of a MINOR from which the next MINOR may follow (etcd's upgrade guides for 3.6 and 3.7): members of
     * earlier ones may lose the member list on the way.
     */
    private static final Map<Integer, Integer> LEAST_PATCH = Map.of(5, 26, 6, 11);

    Optional<Problem> problem(boolean downgrade) {
        if (!serving.answer().alarms().isEmpty()) {
            return Optional.of(
                    Problem.ofCall("alarm", "alarm NOSPACE is raised", "first run `runbook apply make-room`"));
        }
        return downgrade ? ofDowngrade(serving.version()) : ofUpgrade(serving.version());
    }

    private Optional<Problem> ofUpgrade(EtcdVersion running) {
        if (wanted.isBefore(running)) {
            return problem(
                    "older-release",
                    "which is later than " + wanted,
                    "give a later version. To go back: "
                            + ofDowngrade(running).map(Problem::next).orElse("use `runbook apply downgrade-etcd`"));
        }
        if (running.sameMinor(wanted)) {
            return Optional.empty();
        }
        if (!running.isMinorBefore(wanted)) {
            return problem(
                    "skips-minor",
                    "and etcd is upgraded one MINOR at a time",
                    "first upgrade to " + running.major() + "." + (running.minor() + 1));
        }
        int least = LEAST_PATCH.getOrDefault(running.minor(), 0);
        return running.patch() < least
                ? problem(
                        "patch-too-old",
                        "and etcd " + wanted.ofCluster() + " follows only on " + running.ofCluster() + "." + least
                                + " and later",
                        "first upgrade to the latest release of " + running.ofCluster())
                : Optional.empty();
    }

    private Optional<Problem> ofDowngrade(EtcdVersion running) {
        if (running.isBefore(wanted)) {
            return problem(
                    "later-release",
                    "which is earlier than " + wanted,
                    ofUpgrade(running).map(refusal -> refusal.next() + " with ").orElse("use ")
                            + "`runbook apply upgrade-etcd`");
        }
        if (running.sameMinor(wanted)) {
            return Optional.empty();
        }
        if (running.minor() < 6) {
            return problem(
                    "no-downgrade",
                    "and etcd has its downgrade from 3.6 on",
                    "use `runbook apply restore-before-upgrade` with a snapshot of that version, which loses all"
                            + " writes since");
        }
        return wanted.isMinorBefore(running)
                ? Optional.empty()
                : problem(
                        "skips-minor",
                        "and etcd is downgraded one MINOR at a time",
                        "first downgrade to " + running.major() + "." + (running.minor() - 1));
    }

    private Optional<Problem> problem(String code, String why, String next) {
        return Optional.of(
                Problem.on(serving.context().host(), code, "its member runs " + serving.version() + ", " + why, next));
    }
}
