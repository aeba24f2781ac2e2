package dev.runbook.health;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;

/** A member that is worse off than it may be, and than the others are. */
public record Suspect(String host, String cause, String evidence, String remedy) {

    public static List<Suspect> among(List<MemberHealth> members) {
        var suspects = new ArrayList<Suspect>();
        for (var member : members) {
            member.silence()
                    .ifPresent(why -> suspects.add(
                            new Suspect(member.host(), "it does not answer", why, "look at its host, and at its log")));
            var signs = EnumSet.allOf(Sign.class);
            signs.removeIf(sign -> !standsOut(sign, member, members));
            // Without a processor everything takes long.
            if (signs.contains(Sign.PROCESSOR_WAIT)) {
                signs.removeAll(List.of(Sign.FSYNC, Sign.COMMIT, Sign.ROUND_TRIP));
            }
            if (signs.contains(Sign.FSYNC)) {
                signs.remove(Sign.COMMIT);
            }
            signs.forEach(sign ->
                    suspects.add(new Suspect(member.host(), sign.cause, evidence(sign, member, members), sign.remedy)));
        }
        return suspects;
    }

    /** What no single member is to blame for, a sentence each. */
    public static List<String> ofAll(List<MemberHealth> members) {
        var sentences = new ArrayList<String>();
        if (members.stream().noneMatch(MemberHealth::leads)) {
            sentences.add("None of them leads.");
        }
        for (var sign : List.of(Sign.FSYNC, Sign.COMMIT, Sign.ROUND_TRIP, Sign.PROCESSOR_WAIT)) {
            var beyond = members.stream()
                    .filter(member -> member.of(sign).orElse(0.0) > sign.limit)
                    .map(MemberHealth::host)
                    .toList();
            if (beyond.size()
                            > members.stream()
                                    .filter(member -> standsOut(sign, member, members))
                                    .count()
                    && 2L * beyond.size()
                            >= members.stream()
                                    .filter(member -> member.of(sign).isPresent())
                                    .count()) {
                sentences.add("On " + String.join(", ", beyond) + " " + sign.label() + " is above "
                        + sign.format(sign.limit) + ".");
            }
        }
        return sentences;
    }

    private static boolean standsOut(Sign sign, MemberHealth member, List<MemberHealth> members) {
        double value = member.of(sign).orElse(0.0);
        var others = others(sign, member, members);
        return value > sign.limit
                && switch (sign) {
                    case CLOCK, ALARMS, QUOTA_USED -> true;
                    // Every member loses the one that is cut off, or silent.
                    case PEERS_LOST ->
                        others.stream().allMatch(other -> other <= value)
                                && value
                                        > members.stream()
                                                .filter(other -> other.silence().isPresent())
                                                .count();
                    case PROCESSOR_WAIT -> isTimesWorse(2, value, others, members.size());
                    // Two buckets of etcd's histograms: one is chance.
                    case FSYNC, COMMIT, ROUND_TRIP -> isTimesWorse(4, value, others, members.size());
                };
    }

    /** Than two others at least, where the cluster has them: one may have been lucky. */
    private static boolean isTimesWorse(int times, double value, List<Double> others, int members) {
        return others.size() >= Math.min(2, members - 1)
                && (others.isEmpty() || value > times * others.get(others.size() / 2));
    }

    private static List<Double> others(Sign sign, MemberHealth member, List<MemberHealth> members) {
        return members.stream()
                .filter(other -> !other.equals(member))
                .flatMap(other -> other.of(sign).stream())
                .sorted()
                .toList();
    }

    private static String evidence(Sign sign, MemberHealth member, List<MemberHealth> members) {
        var others = others(sign, member, members).stream().map(sign::format).collect(Collectors.joining(", "));
        return sign.label() + " " + sign.format(member.of(sign).orElseThrow())
                + (others.isEmpty() ? "" : "; the others " + others) + "; limit " + sign.format(sign.limit);
    }

    public String describe() {
        return host + ": " + cause + " (" + evidence + ")";
    }
}
