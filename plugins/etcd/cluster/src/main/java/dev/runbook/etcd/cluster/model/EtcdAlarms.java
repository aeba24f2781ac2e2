package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.SuggestedCommand;
import java.util.Collection;
import java.util.List;

/** Interprets etcd alarms, which are written as a type and a member ID: {@code NOSPACE 8e9e05c52164694d}. */
public final class EtcdAlarms {
    /** The type of the alarm that a member raises when its database reaches the quota. */
    public static final String NO_SPACE = "NOSPACE";

    private EtcdAlarms() {}

    public static boolean isNoSpace(String alarm) {
        return parseType(alarm).equals(NO_SPACE);
    }

    /** Returns the ID of the member that an alarm names. etcd keeps the alarm when that member is removed. */
    public static String parseMemberId(String alarm) {
        return alarm.substring(alarm.indexOf(' ') + 1);
    }

    /** Returns the active alarms that are not in the accepted list. An entry without a member ID matches any member. */
    public static List<String> findUnexpected(Collection<String> raised, Collection<String> accepted) {
        return raised.stream()
                .filter(alarm -> !accepted.contains(alarm) && !accepted.contains(parseType(alarm)))
                .toList();
    }

    /**
     * Returns the etcd alarms to tolerate, given the active alarms. If one member has raised NOSPACE, that alarm is
     * tolerated on every member, because the others may raise it too.
     */
    public static List<String> toToleratedAlarms(Collection<String> raised) {
        return raised.stream()
                .map(alarm -> isNoSpace(alarm) ? NO_SPACE : alarm)
                .distinct()
                .toList();
    }

    /** Describes the active etcd alarms, as in "alarm NOSPACE 8e9e05c52164694d is active". */
    public static String describe(List<String> raised) {
        return raised.size() == 1
                ? "alarm " + raised.getFirst() + " is active"
                : "alarms " + String.join(", ", raised) + " are active";
    }

    public static String suggestRemedy(List<String> raised) {
        return raised.stream().allMatch(EtcdAlarms::isNoSpace)
                ? "run " + SuggestedCommand.apply("make-room").inBackticks()
                        + " to free up space, adding -e quota_mib=N if the quota is too small"
                : "stop the member named in the alarm, run `etcdctl alarm disarm` against another member,"
                        + " and replace the data of the stopped member with "
                        + SuggestedCommand.apply("remove-member")
                                .withInputs("member=HOST")
                                .inBackticks() + " and then "
                        + SuggestedCommand.apply("rejoin")
                                .withInputs("member=HOST")
                                .inBackticks();
    }

    private static String parseType(String alarm) {
        return alarm.split(" ", 2)[0];
    }
}
