package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.WellKnownGroups;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks that the runbook, the inventory and the command line are consistent with each other. */
record RunbookInventoryValidator(Consumer<Problem> problems) {

    /**
     * Checks that the host patterns name known hosts and groups and select at least one host. Also checks the
     * connection settings of the selected hosts. The linter reports required steps that have no hosts.
     */
    void checkHosts(
            RunbookReader.ParsedRunbook parsed, Inventory inventory, Optional<HostPattern> limit, RunOptions options) {
        Set<HostPattern> all = new LinkedHashSet<>(parsed.patterns());
        // Also check the runbook's top-level host pattern, even if no step inherits it.
        parsed.hosts().ifPresent(all::add);
        limit.ifPresent(all::add);
        var known = true;
        for (var pattern : all) {
            known &= checkHostAndGroupNames(pattern, inventory);
        }
        checkConnectionSettings(parsed.patterns(), inventory, limit);
        for (var step : parsed.runbook().steps()) {
            step.delegate().ifPresent(delegate -> checkDelegateHost(step, delegate, inventory));
            step.findEnclosingRollingUpdateBlock()
                    .ifPresent(block -> checkStepHostsAreInSerialBlock(step, block, inventory));
        }
        var emptySelection = known ? findEmptySelection(parsed, inventory, limit, options) : Optional.<Problem>empty();
        emptySelection.ifPresentOrElse(
                problems,
                () -> parsed.patterns().stream()
                        .filter(pattern -> !isCheckedByLinter(pattern, parsed) && !isWellKnownGroup(pattern))
                        .flatMap(pattern -> pattern.select(inventory).problems().stream())
                        .filter(problem -> !problem.isError())
                        .forEach(problems));
    }

    /** Checks that every host in {@code require_hosts} takes part in the run. */
    void checkRequiredHosts(RunbookLoadResult.LoadedRunbook loaded) {
        for (var pattern : loaded.runbook().requiredHosts()) {
            if (!checkHostAndGroupNames(pattern, loaded.inventory())) {
                continue;
            }
            var position = pattern.position().orElseThrow();
            var selected = pattern.selectHostsWithinLimit(loaded.inventory(), loaded.limit());
            for (var host : pattern.select(loaded.inventory()).hosts()) {
                BiConsumer<String, String> report = (reason, hint) -> problems.accept(Problem.at(
                        position,
                        "host-required",
                        "every host of \"" + pattern + "\" must take part in this run, but " + reason,
                        hint));
                if (!selected.contains(host)) {
                    report.accept("--limit excludes " + host.name(), "run without --limit");
                } else if (loaded.unreachable().contains(host.name())) {
                    report.accept(
                            host.name() + " is declared unreachable",
                            "repair the host first. If the host is permanently lost, remove it from the cluster and"
                                    + " from the inventory");
                } else if (!isTargetOfAnyStep(host, loaded)) {
                    report.accept("no step runs on " + host.name(), "check the `hosts` of the steps, and --tags");
                }
            }
        }
    }

    private static boolean isTargetOfAnyStep(InventoryHost host, RunbookLoadResult.LoadedRunbook loaded) {
        return loaded.selectedSteps().stream()
                .anyMatch(step -> loaded.selectHostsOf(step).contains(host));
    }

    private void checkDelegateHost(Step step, HostPattern delegate, Inventory inventory) {
        if (!checkHostAndGroupNames(delegate, inventory)) {
            return;
        }
        var hosts = delegate.select(inventory).hosts();
        if (hosts.size() == 1) {
            RunbookLoader.collectConnectionProblems(hosts).forEach(problems);
        } else {
            problems.accept(Problem.at(
                    delegate.position().orElse(step.position()),
                    "wrong-value",
                    "the delegate_to pattern \"" + delegate + "\" must select exactly one host, but selects "
                            + hosts.size(),
                    "specify one host, such as GROUP[0]. To use every host of a group, add `loop:"
                            + " \"{{ groups.GROUP }}\"` and delegate to `\"{{ item }}\"`"));
        }
    }

    /**
     * Reports a step that targets a host outside its enclosing serial block, because the step would never run on that
     * host.
     */
    private void checkStepHostsAreInSerialBlock(Step step, StepBlock block, Inventory inventory) {
        var blockHosts = block.hosts().select(inventory).hosts();
        step.hosts().select(inventory).hosts().stream()
                .filter(host -> !blockHosts.contains(host))
                .findFirst()
                .ifPresent(host -> problems.accept(Problem.at(
                        step.hosts().position().orElse(step.position()),
                        "host-outside-batch",
                        host.name()
                                + " is not one of the hosts of the enclosing serial block, so it belongs to no batch",
                        "use `delegate_to: " + host.name() + "` instead. The step then runs on " + host.name()
                                + " on behalf of each host in the batch")));
    }

    private static Optional<Problem> findEmptySelection(
            RunbookReader.ParsedRunbook parsed, Inventory inventory, Optional<HostPattern> limit, RunOptions options) {
        if (limit.isPresent() && limit.get().select(inventory).hosts().isEmpty()) {
            return Optional.of(EmptyHostSelectionErrors.createCommandLineProblem("--limit", limit.get(), inventory));
        }
        if (parsed.hosts().isPresent() && selectsNoHosts(parsed.hosts().get(), inventory, limit)) {
            return Optional.of(EmptyHostSelectionErrors.createProblem(
                    "the runbook host pattern", parsed.hosts().get(), inventory, limit));
        }
        var steps = parsed.runbook().steps().stream()
                .filter(step -> step.isSelectedBy(options))
                .toList();
        return !steps.isEmpty() && steps.stream().allMatch(step -> selectsNoHosts(step.hosts(), inventory, limit))
                ? Optional.of(EmptyHostSelectionErrors.createProblem(
                        "no step would run, because every step's host selection is empty. For example, the host"
                                + " pattern",
                        steps.getFirst().hosts(),
                        inventory,
                        limit))
                : Optional.empty();
    }

    private static boolean selectsNoHosts(HostPattern pattern, Inventory inventory, Optional<HostPattern> limit) {
        return pattern.selectHostsWithinLimit(inventory, limit).isEmpty();
    }

    /**
     * Returns whether a mandatory step uses the host pattern. The linter already reports an error if such a pattern
     * matches no hosts.
     */
    private static boolean isCheckedByLinter(HostPattern pattern, RunbookReader.ParsedRunbook parsed) {
        return parsed.runbook().steps().stream()
                .anyMatch(step -> step.call().type().hasRole(StepExecutionRole.MUST_RUN)
                        && step.hosts().equals(pattern));
    }

    /** Returns whether a pattern is a group of a plugin. An inventory leaves such a group empty if no host has that role. */
    private static boolean isWellKnownGroup(HostPattern pattern) {
        return Catalog.installed().extensions(WellKnownGroups.class).stream()
                .anyMatch(groups -> groups.names().contains(pattern.text()));
    }

    /** Reports unknown host and group names in a host pattern. Returns true if all names are known. */
    private boolean checkHostAndGroupNames(HostPattern pattern, Inventory inventory) {
        var unknown = pattern.select(inventory).problems().stream()
                .filter(Problem::isError)
                .toList();
        unknown.forEach(problems);
        return unknown.isEmpty();
    }

    /** Checks the host pattern of a CLI command that does not take a runbook. */
    void checkHosts(HostPattern pattern, Inventory inventory) {
        if (checkHostAndGroupNames(pattern, inventory)) {
            if (pattern.select(inventory).hosts().isEmpty()) {
                problems.accept(EmptyHostSelectionErrors.createCommandLineProblem("the pattern", pattern, inventory));
            }
            checkConnectionSettings(Set.of(pattern), inventory, Optional.empty());
        }
    }

    private void checkConnectionSettings(Set<HostPattern> patterns, Inventory inventory, Optional<HostPattern> limit) {
        Map<String, InventoryHost> used = new LinkedHashMap<>();
        patterns.forEach(pattern ->
                pattern.selectHostsWithinLimit(inventory, limit).forEach(host -> used.put(host.name(), host)));
        RunbookLoader.collectConnectionProblems(List.copyOf(used.values())).forEach(problems);
    }

    /** Checks that every tag selects a step, and that no selected step needs the output of an unselected step. */
    void checkTags(Runbook runbook, RunOptions options) {
        Set<String> known = new TreeSet<>();
        runbook.steps().forEach(step -> known.addAll(step.tags()));
        if (options.skippedTags().contains(RunOptions.ALWAYS)) {
            problems.accept(Problem.onCommandLine(
                    "invalid-value",
                    "the tag \"always\" cannot be skipped in a runbook",
                    "give the step a second tag, and skip that tag"));
        }
        var named = new TreeSet<>(options.tags());
        named.addAll(options.skippedTags());
        for (var tag : named) {
            if (!known.contains(tag)) {
                problems.accept(Problem.onCommandLine(
                        "unknown-tag",
                        "no step has the tag \"" + tag + "\"",
                        known.isEmpty() ? "the runbook has no tags" : SpellingSuggester.buildHint(tag, known)));
            }
        }
        Set<String> excludedIds = new HashSet<>();
        runbook.steps().stream()
                .filter(step -> !step.isSelectedBy(options))
                .forEach(step -> step.id().ifPresent(excludedIds::add));
        runbook.steps().stream()
                .filter(step -> step.isSelectedBy(options))
                .forEach(step -> excludedIds.stream()
                        .filter(id -> isOutputReferencedByStep(step, id))
                        .forEach(id -> problems.accept(Problem.at(
                                step.position(),
                                "step-excluded",
                                "this step depends on step " + id + ", which is excluded by the selected tags",
                                "add a common tag to both steps, or also select a tag of the excluded step"))));
    }

    private static boolean isOutputReferencedByStep(Step step, String id) {
        return Stream.concat(
                        step.call().references().stream(),
                        step.when().stream().flatMap(when -> when.references().stream()))
                .anyMatch(name -> name.startsWith("steps." + id + "."));
    }
}
