package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.AnsibleContent;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The state of one expansion of a playbook, or of the roles of a runbook. */
final class Expansion {
    final Catalog catalog;
    final RunIdentity run;
    final Inventory inventory;
    final Set<String> tags;
    final PlaybookFiles files;
    final Branches branches = new Branches();
    final StepWriter writer;
    final Map<String, Object> extraVariables = new HashMap<>();

    /** The assumptions that the run already checks. */
    final Set<Condition> assumptions = new HashSet<>();

    /** Whether the connections use sudo only because a task has asked for it. */
    final boolean isEscalated;

    final Set<Problem> problems = new LinkedHashSet<>();

    /** The role step of the runbook that is being expanded, whose variables the role can read. */
    Optional<AnsibleContent> includingStep = Optional.empty();

    private final RunbookLoadResult.LoadedRunbook loaded;
    private final HostReader reader;
    private final Map<String, HostState> states = new HashMap<>();
    private final Map<String, Map<String, Object>> facts = new HashMap<>();
    private final Map<List<String>, Optional<List<String>>> answers = new HashMap<>();
    private final Set<RunCommandAction> prefetched = new HashSet<>();
    private final Set<List<Object>> reported = new HashSet<>();
    private int failures;

    Expansion(
            Catalog catalog,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            HostReader reader,
            RunIdentity run) {
        this.catalog = catalog;
        this.loaded = loaded;
        this.reader = reader;
        this.run = run;
        inventory = loaded.inventory();
        tags = loaded.tags();
        isEscalated = request.values().contains(Playbooks.ESCALATION);
        files = new PlaybookFiles(request.environment(), inventory, problems::add);
        var steps = loaded.runbook().steps();
        writer = new StepWriter(steps.getFirst(), steps.getLast().index() + 1);
    }

    HostState getState(InventoryHost host) {
        return states.computeIfAbsent(host.name(), _ -> new HostState(host));
    }

    /** Returns the variables that are known before any host is selected, for static imports. */
    TaskScope createStaticScope(Task task, Play play) {
        return new TaskScope(this, play, task, new HostState(InventoryHost.IMPLICIT_LOCALHOST), Map.of());
    }

    Optional<Object> findRunbookVariable(String name, InventoryHost host) {
        return includingStep.flatMap(
                step -> step.findVariable(name, new ExpressionScope(host, loaded.inputs(), Map.of(), run.id())));
    }

    HostPattern parsePattern(YamlValue value, TaskScope scope) {
        var text = String.join(
                ",", CommandModules.splitList(scope.evaluateNow(value).orElse("")));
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
        pattern.select(inventory).problems().forEach(problem -> problems.add(problem.asWarning()));
        var selected = new ArrayList<HostState>();
        for (var host : pattern.selectHostsWithinLimit(inventory, loaded.limit())) {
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
        problems.addAll(RunbookLoader.collectConnectionProblems(List.of(host)));
        return host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings;
    }

    /** Returns the facts of a host. The first use gathers those of all hosts of the play. */
    Map<String, Object> getFacts(HostState state, Play play) {
        if (!facts.containsKey(state.name())) {
            var names = new HashSet<>(play.hosts);
            names.removeAll(facts.keySet());
            facts.putAll(reader.gatherFacts(Stream.concat(Stream.of(state.host), inventory.findHosts(names).stream())
                    .distinct()
                    .toList()));
        }
        return facts.getOrDefault(state.name(), Map.of());
    }

    /** Returns the user of a host's connection, followed by the user who has logged in. */
    List<String> getUsers(InventoryHost host) {
        return query(host, "id -un && printf %s \"${SUDO_USER:-$(id -un)}\"", "sh")
                .orElse(List.of("root", "root"));
    }

    String getHome(InventoryHost host, String user) {
        return query(host, "getent passwd \"$0\" | cut -d : -f 6", user)
                .flatMap(lines -> lines.stream().findFirst())
                .orElseThrow(() -> Branches.createUnknownValueError("the home directory of " + user));
    }

    /** Returns the lines that a read-only script prints. It runs once for each host and value of {@code $0}. */
    private Optional<List<String>> query(InventoryHost host, String script, String argument) {
        var action = new RunCommandAction(
                        List.of("sh", "-c", script, argument),
                        Optional.empty(),
                        Duration.ofSeconds(30),
                        new CommandSideEffect.NoSideEffect())
                .withOptions(CommandOptions.of(Map.of(), List.of(0)));
        return answers.computeIfAbsent(
                List.of(host.name(), script, argument),
                _ -> read(host, action).map(result -> result.stdout().lines().toList()));
    }

    Optional<CommandResult> read(InventoryHost host, RunCommandAction action) {
        return reader.read(
                host,
                new RunCommandAction(
                        action.argv(),
                        action.workingDirectory(),
                        action.deadline(),
                        new CommandSideEffect.NoSideEffect(),
                        action.description(),
                        action.options()));
    }

    void requireCommands(String subject) {
        if (!reader.allowsCommands()) {
            throw Refusals.create(
                    "probes-not-allowed",
                    "the plan needs " + subject + ", but no task runs before the plan is confirmed",
                    "review the tasks that have `check_mode: false`. To run them early, use `plan` with --run-probes"
                            + " and -o FILE, and then apply that file");
        }
    }

    /** Records that the run will execute a command of the author, which may change anything on its host. */
    void recordCommand(Task task, InventoryHost host) {
        getState(host).hasPendingCommand = true;
        if (host.connection() instanceof HostConnectionConfig.LocalConnection) {
            files.recordCommandOnController(task);
        }
    }

    void prefetch(RunCommandAction action, Condition condition) {
        requireCommands("the files that this task puts on the controller");
        if (!condition.isAlways()) {
            throw Branches.createUnknownValueError("the result of its condition");
        }
        if (prefetched.add(action)
                && read(InventoryHost.IMPLICIT_LOCALHOST, action).isEmpty()) {
            throw Refusals.create(
                    "probe-failed",
                    "cannot " + action.describe() + " on the controller",
                    "check the URL and the paths of the task");
        }
    }

    int countFailures() {
        return failures;
    }

    /** Runs a part of the expansion. Its failure is reported, so that one plan lists all problems. */
    void reportFailures(YamlValue source, Runnable work) {
        try {
            work.run();
        } catch (JinjaException e) {
            report(e, source.position(), "", Concealment.NONE);
        } catch (IllegalArgumentException e) {
            report(
                    Refusals.create("invalid-value", String.valueOf(e.getMessage()), ""),
                    source.position(),
                    "",
                    Concealment.NONE);
        }
    }

    void report(JinjaException failure, Task task, String host) {
        report(failure, task, host, Concealment.NONE);
    }

    void report(JinjaException failure, Task task, String host, Concealment concealment) {
        report(
                failure,
                task.own().position(),
                "task \"" + task.describe() + "\"" + (host.isEmpty() ? "" : " on " + host) + ": ",
                concealment);
    }

    /** Reports a problem once, for the first host and item that have it. */
    private void report(JinjaException failure, SourcePosition position, String prefix, Concealment concealment) {
        failures++;
        var problem = concealment.applyTo(ExpressionErrors.translate(failure, "", "expression-failed", position));
        if (!problem.code().equals(Refusals.FOLLOW_ON) && reported.add(List.of(problem.where(), problem.code()))) {
            problems.add(problem.withSummary(prefix + problem.summary()));
        }
    }

    boolean hasSelectedHosts() {
        return !states.isEmpty();
    }
}
