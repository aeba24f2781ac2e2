package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;

/** The state of one expansion of a playbook, or of a runbook. */
final class Expansion {
    final Catalog catalog;
    final RunIdentity run;
    final DynamicInventory dynamicInventory = new DynamicInventory(this);
    final RunOptions options;
    final PlaybookFiles files;
    final Stages stages;
    final HostReader reader;
    final HostReads reads;
    final StepWriter writer;
    final IntConsumer taskListener;
    final Map<String, Object> extraVariables = new HashMap<>();

    /** The inventory with the changes of the earlier tasks. Steps are planned with the loaded inventory. */
    Inventory inventory;

    /** Counts the reads of private variables. An evaluation during which the count grows has a private result. */
    int privateReads;

    /** Counts the reads of results whose output has a mask in place of a secret. */
    int maskedReads;

    /** Counts the random values without a seed. */
    int randomDraws;

    /** The seed of each draw. The forecast shares them with the run, so that both choose the same hosts and tasks. */
    final Map<Integer, String> randomSeeds;

    /** Whether a forecast has used a value that may be different in the run. It then cannot predict a failure. */
    boolean hasEstimates;

    /** Whether a forecast has passed a task whose variables it could not read, such as {@code include_vars}. */
    boolean hasUnreadVariables;

    /** Whether a forecast has met a host, or a file of tasks, that only the run can name. */
    boolean mayUseAnyHost;

    /** Whether the connections use sudo only because a task has asked for it. */
    final boolean isEscalated;

    final Set<Problem> problems = new LinkedHashSet<>();

    final TypedSteps typedSteps;

    final RunbookLoadResult.LoadedRunbook loaded;

    private final Map<String, HostState> states = new HashMap<>();
    private final Map<String, InventoryHost> usedHosts = new LinkedHashMap<>();
    private final Set<List<Object>> reported = new HashSet<>();
    private int resultNames;

    Expansion(
            Catalog catalog,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            RunIdentity run,
            HostReader reader,
            HostReads.FirstStage firstReads,
            Map<Integer, String> randomSeeds,
            Optional<Stages.Engine> engine,
            IntConsumer taskListener) {
        this.catalog = catalog;
        this.loaded = loaded;
        this.reader = reader;
        this.run = run;
        this.randomSeeds = randomSeeds;
        this.taskListener = taskListener;
        inventory = loaded.inventory();
        options = loaded.options();
        isEscalated = request.values().contains(Playbooks.ESCALATION);

        var steps = loaded.runbook().steps();
        writer = new StepWriter(steps.getLast().index() + 1);
        stages = new Stages(this, writer, engine);
        reads = new HostReads(this, reader, firstReads);
        files = new PlaybookFiles(request.environment(), inventory, problems::add, this);
        typedSteps = new TypedSteps(this);
    }

    void replaceInventory(Inventory changed) {
        inventory = changed;
        changed.findHosts(states.keySet()).forEach(host -> getState(host).host = host);
    }

    HostState getState(InventoryHost host) {
        return states.computeIfAbsent(host.name(), _ -> new HostState(host));
    }

    /** Returns the variables that are known before any host is selected, for static imports. */
    TaskScope createStaticScope(Task task, Play play) {
        return new TaskScope(this, play, task, new HostState(InventoryHost.IMPLICIT_LOCALHOST), Map.of());
    }

    HostPattern parsePattern(YamlValue value, TaskScope scope) {
        var text = String.join(
                ",",
                CommandModules.splitList(stages.evaluate(scope.task, () -> scope.evaluateNow(value))
                        .orElse("")));
        return new HostPatternParser(problems::add)
                .parse(value.streamScalars()
                        .findFirst()
                        .orElseThrow(() -> Refusals.invalid(value, "`hosts` must name hosts"))
                        .withText(text))
                .orElseThrow(() -> Refusals.create(Refusals.FOLLOW_ON, "", ""));
    }

    /** Returns the hosts of a play. As in Ansible, an unknown group is only a warning. */
    List<HostState> selectHosts(HostPattern pattern) {
        if (inventory.hosts().isEmpty()) {
            // Without an inventory, a playbook can only be validated.
            var settings = new ConnectionSettingsResult.ValidSettings(
                    new HostConnectionConfig.SimulatedConnection(), List.of());
            return List.of(getState(new InventoryHost("example", List.of(), Map.of(), settings)));
        }
        var candidates = new LinkedHashMap<String, InventoryHost>();
        pattern.sortByTerms(pattern.selectHostsWithinLimit(inventory, loaded.limit()), inventory)
                .forEach(host -> candidates.put(host.name(), host));
        var mismatches = pattern.select(inventory).problems();
        if (dynamicInventory.findUncertainGroups().isEmpty()) {
            mismatches.forEach(problem -> problems.add(problem.asWarning()));
        } else {
            // The forecast checks the play on every host that may join it. Any undecided host may join a missing group.
            var possible = mismatches.isEmpty()
                    ? pattern.selectHostsWithinLimit(dynamicInventory.assumeAllJoin(), loaded.limit())
                    : HostPattern.all().selectHostsWithinLimit(inventory, loaded.limit());
            for (var host : inventory.findHosts(
                    Set.copyOf(possible.stream().map(InventoryHost::name).toList()))) {
                var doubt = dynamicInventory.findDoubt(host.name());
                if (doubt.isPresent() && (!mismatches.isEmpty() || !candidates.containsKey(host.name()))) {
                    candidates.put(host.name(), host);
                    getState(host).possibleExit = doubt;
                }
            }
        }
        var selected = new ArrayList<HostState>();
        for (var host : candidates.values()) {
            if (loaded.unreachable().contains(host.name())) {
                // No batch of a serial play has the host, so only this warning shows that the run leaves it out.
                problems.add(Problem.onHost(
                                host.name(),
                                "declared-unreachable",
                                "skipping this host because it is declared unreachable",
                                "")
                        .asWarning());
            } else if (checkConnection(host)) {
                selected.add(getState(host));
            }
        }
        return selected;
    }

    boolean checkConnection(InventoryHost host) {
        loaded.inventory().findHost(host.name()).ifPresent(declared -> usedHosts.put(host.name(), declared));
        problems.addAll(RunbookLoader.collectConnectionProblems(List.of(host)));
        return host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings;
    }

    /** Returns the hosts of a step whose pattern has been checked. */
    List<HostState> selectStepHosts(HostPattern pattern) {
        if (inventory.hosts().isEmpty()) {
            return selectHosts(pattern);
        }
        return pattern.selectHostsWithinLimit(loaded.inventory(), loaded.limit()).stream()
                .filter(host -> !loaded.unreachable().contains(host.name()))
                .map(this::getState)
                .toList();
    }

    List<InventoryHost> listUsedHosts() {
        var hosts = new LinkedHashMap<>(usedHosts);
        if (mayUseAnyHost) {
            for (var host : loaded.inventory().hosts()) {
                if (host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings) {
                    hosts.put(host.name(), host);
                }
            }
            inventory.findHost("localhost").ifPresent(host -> hosts.put(host.name(), host));
        }
        hosts.keySet().removeAll(loaded.unreachable());
        return List.copyOf(hosts.values());
    }

    RunbookLoadResult.LoadedRunbook createRunbook(List<Step> steps, List<Problem> warnings) {
        var sources = new ArrayList<>(loaded.runbook().includedFiles());
        sources.addAll(files.listDocuments());
        return new RunbookLoadResult.LoadedRunbook(
                loaded.runbook().withSteps(steps, sources),
                loaded.inventory(),
                loaded.inputs(),
                loaded.limit(),
                options,
                loaded.unreachable(),
                warnings);
    }

    String createResultName() {
        resultNames++;
        return "result-task-" + resultNames;
    }

    /** Warns of the keywords of a play, a block or a task that Ansible would act on. */
    void warnAboutKeywordsWithoutEffect(Task task) {
        for (var entry : task.own().entries()) {
            var reason = switch (entry.name()) {
                case "max_fail_percentage", "force_handlers" ->
                    "a failure that nothing handles ends the run on all hosts";
                case "ignore_unreachable" -> "an unreachable host stops the run, unless --unreachable names the host";
                case "strategy" -> "the hosts run the tasks together, as with the strategy `linear`";
                case "debugger" -> "there is no debugger";
                default -> "";
            };
            if (!reason.isEmpty()
                    && !String.valueOf(entry.value().toJavaValue()).matches("false|never|(.*\\.|mitogen_)?linear")) {
                report(Problem.at(
                                entry.key().position(),
                                "ansible-difference",
                                "`" + entry.name() + "` has no effect, because " + reason,
                                "")
                        .asWarning());
            }
        }
    }

    /**
     * Records a failure that nothing handles. A failure that is certain before the first change rejects the playbook.
     *
     * @return whether the interpreter continues only to find further problems
     */
    boolean failRun(Problem problem, String host) {
        boolean mustRun = stages.hasStarted() || stages.isInBlockWithAlways();
        if (mustRun && !stages.isForecast()) {
            stages.addFailure(problem, host);
            return false;
        }
        report(mustRun || hasEstimates ? problem.asWarning() : problem);
        // The run would not get past this task, so the forecast of the later tasks proves nothing.
        hasEstimates |= mustRun;
        return true;
    }

    /** Runs a part of the expansion. Its failure is reported, so that one plan lists all problems. */
    void reportFailures(YamlValue source, Runnable work) {
        try {
            work.run();
        } catch (JinjaException e) {
            report(ExpressionErrors.translate(e, "", "expression-failed", source.position()));
        } catch (IllegalArgumentException e) {
            report(Problem.at(source.position(), "invalid-value", String.valueOf(e.getMessage()), ""));
        } catch (MissingValueException e) {
            if (e.isPending()) {
                report(Problem.at(
                        source.position(),
                        "ansible-construct",
                        "using " + e.subject() + " here is not supported",
                        "store the value with `set_fact` first"));
            } else {
                hasEstimates = true;
                mayUseAnyHost = true;
                report(Problem.at(
                                source.position(),
                                "incomplete-forecast",
                                "the plan cannot show or check this part, because it needs " + e.subject(),
                                "")
                        .asWarning());
            }
        }
    }

    static Problem describe(JinjaException failure, Task task, String host, Concealment concealment) {
        // The name of a variable is no value, so only the source line has to be hidden.
        boolean quotesOnlyName =
                concealment != Concealment.NONE && failure.undefinedVariable().isPresent();
        var needed = quotesOnlyName ? Concealment.FILE_CONTENT : concealment;
        var problem = needed.applyTo(ExpressionErrors.translate(
                failure, "", "expression-failed", task.own().position()));
        return problem.withSummary(
                "task \"" + task.describe() + "\"" + (host.isEmpty() ? "" : " on " + host) + ": " + problem.summary());
    }

    /** Reports a problem once, for the first host and item that have it. */
    void report(Problem problem) {
        if (!problem.code().equals(Refusals.FOLLOW_ON)
                && reported.add(List.of(problem.where(), problem.code(), problem.severity()))) {
            problems.add(problem);
        }
    }

    boolean hasSelectedHosts() {
        return !states.isEmpty();
    }
}
