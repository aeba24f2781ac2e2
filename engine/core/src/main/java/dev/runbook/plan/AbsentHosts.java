package dev.runbook.plan;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.NewSite;
import dev.runbook.facts.VersionFacts;
import dev.runbook.load.Loaded;
import dev.runbook.load.Step;
import dev.runbook.load.inventory.Host;
import dev.runbook.model.Problem;
import dev.runbook.model.Severity;
import dev.runbook.step.Effects.Nature;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Whether a run does without hosts that cannot be reached. A backup can by itself. What changes hosts can only do without
 * those that the operator declares to be down, because a host that does not answer may run all the same.
 */
public final class AbsentHosts {
    private static final String DECLARED = "declared-unreachable";

    /** Codes of warnings that tell of hosts and members that a run leaves out. */
    private static final Set<String> CODES = Set.of("host-left-out", "member-not-verified", DECLARED);

    /** Codes of problems of hosts that cannot be used, and are not down. */
    private static final Set<String> UP = Set.of(HostFacts.HANGS, HostFacts.REFUSES);

    /** Codes of warnings about members that a run leaves out. Their hints are repeated after the run. */
    private static final Set<String> FOLLOWED_UP = Set.of("fewer-members", "unreachable-majority", "member-away");

    /** Codes of warnings that a successful run repeats in full, because they leave work for the operator. */
    private static final Set<String> REPEATED = Set.of(NewSite.LEFT, VersionFacts.KUBELET_SKEW);

    private AbsentHosts() {}

    /** Whether there is a run, and what it does without. */
    public sealed interface Decision {
        record Refused(List<Problem> problems) implements Decision {
            public Refused {
                problems = List.copyOf(problems);
            }
        }

        /**
         * The run does without the absent hosts, if there are any.
         *
         * @param leftOut a warning for each of them
         */
        record Without(ClusterFacts facts, List<Problem> leftOut) implements Decision {
            public Without {
                leftOut = List.copyOf(leftOut);
            }
        }
    }

    /**
     * Decides for the hosts that were surveyed.
     *
     * @param unreachable a problem for each host that cannot be reached
     * @param strict whether every host is needed that is not declared to be down
     */
    public static Decision decide(Loaded.Ok loaded, ClusterFacts reached, List<Problem> unreachable, boolean strict) {
        var up = unreachable.stream()
                .filter(problem -> UP.contains(problem.code()))
                .map(AbsentHosts::hostOf)
                .toList();
        var answering = loaded.unreachable().stream()
                .filter(host -> reached.hosts().containsKey(host) || up.contains(host))
                .map(AbsentHosts::answers)
                .toList();
        if (!answering.isEmpty()) {
            return new Decision.Refused(answering);
        }
        var others = unreachable.stream()
                .filter(problem -> !loaded.unreachable().contains(hostOf(problem)))
                .toList();
        var absent = new LinkedHashSet<String>();
        others.forEach(problem -> absent.add(hostOf(problem)));
        if (!others.isEmpty() && (strict || !tolerated(loaded, absent))) {
            return new Decision.Refused(
                    others.stream().map(AbsentHosts::withRemedy).toList());
        }
        var down = new LinkedHashSet<>(loaded.unreachable());
        down.retainAll(hosts(loaded));
        var leftOut = new ArrayList<Problem>();
        for (var host : down) {
            var why = unreachable.stream()
                    .filter(problem -> hostOf(problem).equals(host))
                    .findFirst();
            leftOut.add(declared(host, why));
        }
        leftOut.addAll(leftOut(others));
        return new Decision.Without(reached.without(down), leftOut);
    }

    private static Set<String> hosts(Loaded.Ok loaded) {
        var names = new LinkedHashSet<String>();
        loaded.steps()
                .forEach(step -> loaded.hostsOf(step).stream().map(Host::name).forEach(names::add));
        return names;
    }

    private static String hostOf(Problem problem) {
        return problem.where() instanceof Problem.Where.OnHost(var host, var _) ? host : "";
    }

    private static Problem answers(String host) {
        return Problem.on(
                host,
                "host-answers",
                "this host is declared unreachable, but it answers, so its member may still serve the old data",
                "run without --unreachable (and without `expect: unreachable` in the inventory), so that this host is"
                        + " changed with the others; if it must not be used, power it off first");
    }

    private static Problem withRemedy(Problem unreachable) {
        if (UP.contains(unreachable.code())) {
            return unreachable;
        }
        return new Problem(
                unreachable.severity(),
                unreachable.code(),
                unreachable.where(),
                unreachable.summary(),
                unreachable.next() + "; if the host is down, `--unreachable " + hostOf(unreachable)
                        + "` does without it");
    }

    private static Problem declared(String host, Optional<Problem> why) {
        return Problem.on(
                        host,
                        DECLARED,
                        "the run does without this host, which is declared unreachable"
                                + why.map(problem -> ": " + problem.summary()).orElse(""),
                        "")
                .asWarning();
    }

    /**
     * Whether no step changes a host, and each that is to run on an absent one works as well on the others that it has.
     *
     * @param absent hosts by name
     */
    public static boolean tolerated(Loaded.Ok loaded, Set<String> absent) {
        return loaded.steps().stream().allMatch(step -> readsOnly(loaded, step) && isTolerant(loaded, step, absent));
    }

    private static boolean readsOnly(Loaded.Ok loaded, Step step) {
        return switch (step.call().effects(loaded.inputs()).nature()) {
            case Nature.OBSERVES, Nature.CHECKS -> true;
            case Nature.CHANGES, Nature.IRREVERSIBLE -> false;
        };
    }

    private static boolean isTolerant(Loaded.Ok loaded, Step step, Set<String> absent) {
        var hosts = loaded.hostsOf(step).stream().map(host -> host.name()).toList();
        return hosts.stream().noneMatch(absent::contains)
                || (!absent.containsAll(hosts) && step.call().toleratesAbsentHosts(loaded.inputs()));
    }

    /** The reasons why hosts cannot be reached, as warnings of a run that does without them. */
    private static List<Problem> leftOut(List<Problem> unreachable) {
        return unreachable.stream()
                .map(problem -> new Problem(
                                problem.severity(),
                                "host-left-out",
                                problem.where(),
                                "the run does without this host, which cannot be reached: " + problem.summary(),
                                problem.next() + "; `--strict` makes this an error")
                        .asWarning())
                .toList();
    }

    /** The same warnings, with those of something left out as errors. */
    public static List<Problem> strictly(List<Problem> warnings) {
        return warnings.stream()
                .map(problem -> CODES.contains(problem.code())
                        ? new Problem(
                                Severity.ERROR,
                                problem.code(),
                                problem.where(),
                                problem.summary(),
                                "run without --strict to continue")
                        : problem)
                .toList();
    }

    /** Hosts that are declared to be down, by the warnings of a plan. */
    public static Set<String> declared(List<Problem> warnings) {
        return warnings.stream()
                .filter(problem -> problem.code().equals(DECLARED))
                .map(AbsentHosts::hostOf)
                .collect(Collectors.toSet());
    }

    /** What is left to do once the run has succeeded, because it left out members or made new hosts. */
    public static List<String> afterwards(List<Problem> warnings) {
        return warnings.stream()
                .filter(problem -> FOLLOWED_UP.contains(problem.code()) || REPEATED.contains(problem.code()))
                .map(problem ->
                        REPEATED.contains(problem.code()) ? problem.summary() + "; " + problem.next() : problem.next())
                .toList();
    }

    /** Those of a plan's warnings that tell of something that it leaves out. */
    public static List<Problem> among(List<Problem> warnings) {
        return warnings.stream()
                .filter(problem -> CODES.contains(problem.code()))
                .toList();
    }
}
