package dev.runbook.engine.runtime.plan;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Severity;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.SudoLogException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a run can proceed without unreachable hosts. A read-only run skips such hosts automatically. A run that
 * changes hosts may skip only the hosts that the user has declared to be down, because an unreachable host may still be
 * running.
 */
public final class UnreachableHostPolicy {
    private static final String DECLARED_UNREACHABLE_CODE = "declared-unreachable";
    private static final String HOST_REACHABLE_CODE = "host-reachable";

    /** The codes of warnings about hosts that a run skips. */
    private static final Set<String> SKIPPED_CODES = Set.of("host-excluded", DECLARED_UNREACHABLE_CODE);

    /** The problem codes for hosts that are reachable but cannot be used. */
    private static final Set<String> UNUSABLE_HOST_CODES =
            Set.of(FactCollector.HOST_HANGS, FactCollector.LOGIN_REFUSED, SudoLogException.CODE);

    private UnreachableHostPolicy() {}

    /** Whether the run can proceed, and which hosts it skips. */
    public sealed interface UnreachableHostDecision {
        record AbortDecision(List<Problem> problems) implements UnreachableHostDecision {
            public AbortDecision {
                problems = List.copyOf(problems);
            }
        }

        /** The run continues and skips any unreachable hosts, with a warning for each. */
        record ProceedDecision(Facts facts, List<Problem> skippedHostWarnings) implements UnreachableHostDecision {
            public ProceedDecision {
                skippedHostWarnings = List.copyOf(skippedHostWarnings);
            }
        }
    }

    /**
     * Decides whether the run can proceed, given a problem for each unreachable host. If {@code strict} is true, all
     * hosts are required except those declared to be down.
     */
    public static UnreachableHostDecision decideWhetherToProceed(
            RunbookLoadResult.LoadedRunbook loaded, Facts reached, List<Problem> unreachable, boolean strict) {
        var up = listUnusableHosts(unreachable);
        var unexpectedlyReachable =
                findReachableExcludedHosts(loaded.unreachable(), reached.hosts().keySet(), unreachable, reached);
        if (!unexpectedlyReachable.isEmpty()) {
            return new UnreachableHostDecision.AbortDecision(unexpectedlyReachable);
        }
        var undeclared = unreachable.stream()
                .filter(problem -> !loaded.unreachable().contains(extractHostName(problem)))
                .toList();
        var absent = new LinkedHashSet<String>();
        undeclared.forEach(problem -> absent.add(extractHostName(problem)));
        if (!undeclared.isEmpty() && (strict || !canSkipHosts(loaded, absent))) {
            // The option can be given only once, so every hint names all hosts.
            var toDeclare = new LinkedHashSet<>(loaded.unreachable());
            toDeclare.addAll(absent);
            toDeclare.removeAll(up);
            return new UnreachableHostDecision.AbortDecision(undeclared.stream()
                    .map(problem -> loaded.requiresHost(extractHostName(problem))
                            ? problem.withHint(problem.next() + "; this runbook cannot run without the host")
                            : withUnreachableHint(problem, toDeclare))
                    .toList());
        }
        var down = new LinkedHashSet<>(loaded.unreachable());
        var targets = collectTargetHostNames(loaded);
        down.retainAll(targets);
        if (!down.isEmpty() && down.equals(targets)) {
            return new UnreachableHostDecision.AbortDecision(List.of(Problem.onHost(
                    down.getFirst(),
                    DECLARED_UNREACHABLE_CODE,
                    "every host of the runbook is declared unreachable, so no step can run",
                    "bring a host back, and remove it from --unreachable")));
        }
        var skippedHostWarnings = new ArrayList<Problem>();
        for (var host : down) {
            var cause = unreachable.stream()
                    .filter(problem -> extractHostName(problem).equals(host))
                    .findFirst();
            skippedHostWarnings.add(createSkippedHostWarning(host, cause));
        }
        skippedHostWarnings.addAll(toSkippedHostWarnings(undeclared));
        return new UnreachableHostDecision.ProceedDecision(reached.withUnreachableHosts(down), skippedHostWarnings);
    }

    /**
     * Returns an error for each declared host that is in {@code responding}, or has refused a login.
     *
     * @param unreachable a problem for each host whose attempt has failed
     * @param facts explain the risk of skipping a host
     */
    public static List<Problem> findReachableExcludedHosts(
            Collection<String> declared, Set<String> responding, List<Problem> unreachable, Facts facts) {
        var up = listUnusableHosts(unreachable);
        return declared.stream()
                .filter(host -> responding.contains(host) || up.contains(host))
                .map(host -> createErrorForUnexpectedlyReachableHost(host, facts))
                .toList();
    }

    /** Returns whether a problem says that a host which is declared unreachable responds. */
    public static boolean reportsReachableHost(List<Problem> problems) {
        return problems.stream().anyMatch(problem -> problem.code().equals(HOST_REACHABLE_CODE));
    }

    private static List<String> listUnusableHosts(List<Problem> unreachable) {
        return unreachable.stream()
                .filter(problem -> UNUSABLE_HOST_CODES.contains(problem.code()))
                .map(UnreachableHostPolicy::extractHostName)
                .toList();
    }

    private static Set<String> collectTargetHostNames(RunbookLoadResult.LoadedRunbook loaded) {
        var names = new LinkedHashSet<String>();
        loaded.selectedSteps()
                .forEach(step -> loaded.selectHostsOf(step).stream()
                        .map(InventoryHost::name)
                        .forEach(names::add));
        return names;
    }

    private static String extractHostName(Problem problem) {
        return problem.where() instanceof Problem.ProblemLocation.HostLocation(var host, var _) ? host : "";
    }

    private static Problem createErrorForUnexpectedlyReachableHost(String host, Facts reached) {
        var risk = reached.pluginFacts().stream()
                .flatMap(facts -> facts.describeRiskOfSkippingHost().stream())
                .findFirst();
        return Problem.onHost(
                host,
                HOST_REACHABLE_CODE,
                "this host is declared unreachable but is responding"
                        + risk.map(text -> ", so " + text).orElse(""),
                "run without --unreachable (and without `expect: unreachable` in the inventory), so that this host is"
                        + " changed along with the others. If the host must not be used, power it off first."
                        + " If another machine has taken over its address, set its `ansible_host` to an unused address");
    }

    /** Adds the hint to declare the given hosts as down, unless a server has answered. */
    public static Problem withUnreachableHint(Problem unreachable, Set<String> toDeclare) {
        if (UNUSABLE_HOST_CODES.contains(unreachable.code())
                || unreachable.code().equals(FactCollector.UNKNOWN_HOST_KEY)) {
            return unreachable;
        }
        return unreachable.withHint(unreachable.next() + "; if the host is down, pass `--unreachable "
                + String.join(",", toDeclare) + "` to continue without it");
    }

    private static Problem createSkippedHostWarning(String host, Optional<Problem> cause) {
        return Problem.onHost(
                        host,
                        DECLARED_UNREACHABLE_CODE,
                        "skipping this host because it is declared unreachable"
                                + cause.map(problem -> ": " + problem.summary()).orElse(""),
                        "")
                .asWarning();
    }

    /**
     * Returns whether the run can skip the given hosts. All steps must be read-only, and every step that targets a
     * skipped host must also work on its remaining hosts alone.
     */
    public static boolean canSkipHosts(RunbookLoadResult.LoadedRunbook loaded, Set<String> absent) {
        return absent.stream().noneMatch(loaded::requiresHost)
                && loaded.selectedSteps().stream()
                        .allMatch(step -> isReadOnlyStep(loaded, step) && canStepSkipHosts(loaded, step, absent));
    }

    private static boolean isReadOnlyStep(RunbookLoadResult.LoadedRunbook loaded, Step step) {
        return switch (step.call()
                .resolvePreconditionsAndEffects(loaded.inputs())
                .nature()) {
            case StepCategory.OBSERVES, StepCategory.CHECKS -> true;
            case StepCategory.CHANGES, StepCategory.IRREVERSIBLE -> false;
        };
    }

    private static boolean canStepSkipHosts(RunbookLoadResult.LoadedRunbook loaded, Step step, Set<String> absent) {
        var hosts = loaded.selectExecutingHosts(step).stream()
                .map(host -> host.name())
                .toList();
        boolean hasRemainingHost = hosts.stream()
                .anyMatch(
                        host -> !absent.contains(host) && !loaded.unreachable().contains(host));
        return hosts.stream().noneMatch(absent::contains)
                || (hasRemainingHost && step.call().toleratesUnreachableHosts(loaded.inputs()));
    }

    /** Converts the errors about unreachable hosts into warnings that the run skips those hosts. */
    private static List<Problem> toSkippedHostWarnings(List<Problem> unreachable) {
        return unreachable.stream()
                .map(problem -> new Problem(
                        Severity.WARNING,
                        "host-excluded",
                        problem.where(),
                        (Set.of(FactCollector.UNKNOWN_HOST_KEY, SudoLogException.CODE)
                                                .contains(problem.code())
                                        ? "skipping this host: "
                                        : "skipping this host because it is unreachable: ")
                                + problem.summary(),
                        problem.next() + "; pass `--strict` to treat this as an error"))
                .toList();
    }

    /** Converts each warning about a skipped host or verification into an error, and keeps the other warnings. */
    public static List<Problem> promoteSkipWarningsToErrors(List<Problem> warnings) {
        return warnings.stream()
                .map(problem -> isAboutSkippedWork(problem)
                        ? new Problem(
                                Severity.ERROR,
                                problem.code(),
                                problem.where(),
                                problem.summary(),
                                "run without --strict to continue")
                        : problem)
                .toList();
    }

    /** Returns the hosts that are declared to be down, according to the warnings of a plan. */
    public static Set<String> findHostsDeclaredUnreachable(List<Problem> warnings) {
        return warnings.stream()
                .filter(problem -> problem.code().equals(DECLARED_UNREACHABLE_CODE))
                .map(UnreachableHostPolicy::extractHostName)
                .collect(Collectors.toSet());
    }

    /** Returns the warnings of a plan that concern skipped hosts or verifications. */
    public static List<Problem> filterSkippedHostWarnings(List<Problem> warnings) {
        return warnings.stream().filter(problem -> isAboutSkippedWork(problem)).toList();
    }

    /** Like {@link #filterSkippedHostWarnings}, but omits the hosts that the user has excluded. */
    public static List<Problem> filterUnrequestedSkipWarnings(List<Problem> warnings) {
        return filterSkippedHostWarnings(warnings).stream()
                .filter(problem -> !problem.code().equals(DECLARED_UNREACHABLE_CODE))
                .toList();
    }

    /** A step reports a skipped verification with a warning whose code ends in {@code -not-verified}. */
    private static boolean isAboutSkippedWork(Problem warning) {
        return SKIPPED_CODES.contains(warning.code()) || warning.code().endsWith("-not-verified");
    }
}
