package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.interpreter.model.FreeForm;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.PlayNode;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Role;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.ControlCall;
import dev.runbook.engine.interpreter.modules.TypedTask;
import dev.runbook.engine.interpreter.playbook.PlayReader;
import dev.runbook.engine.interpreter.playbook.RunbookTaskReader;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.PlayControl;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskSyntax;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** Runs one play in the order of Ansible's linear strategy. Each method takes the hosts that reach a node. */
final class PlayRun {
    private static final Set<String> PLAY_KEYS = Set.of(
            "hosts",
            "vars_files",
            "roles",
            "pre_tasks",
            "tasks",
            "post_tasks",
            "handlers",
            "serial",
            "order",
            "strategy",
            "gather_facts",
            "gather_subset",
            "gather_timeout",
            "force_handlers",
            "max_fail_percentage");

    /** The task variable that adds a checkpoint after its task. Ansible ignores it like any other unused variable. */
    private static final String CHECKPOINT = "runbook_checkpoint";

    private static final int MAX_TASK_ITEMS = 250_000;

    private static final String HANDLE_FAILURE = "handle the failure with `rescue` or `ignore_errors`";

    private final VariableSources sources;
    private final HostSelector selector;
    private final ReachedSteps reachedSteps;
    private final GuardTracker guards;
    private final IntConsumer taskListener;
    private final Stages stages;
    private final ProblemLog problems;
    private final StepWriter writer;
    private final Play play;
    private final PlayHosts members = new PlayHosts();
    private final PlayScopes scopes;
    private final FactGathering facts;
    private final HandlerNotifications notifications;
    private final VariableFiles variableFiles;
    private final PlayReader reader;
    private final Task root;

    /** The dynamic includes around the current task. */
    private final Deque<SourcePosition> openIncludes = new ArrayDeque<>();

    /** The hosts of the current batch. In a runbook, {@link PlayHosts#batch} has only those of the current step. */
    private List<HostState> wholeBatch = List.of();

    /** How often the loops of the enclosing includes repeat the current task. */
    private long repetitions = 1;

    private boolean isInHandler;
    private boolean isInSerialBlock;
    private boolean forcesHandlers;

    /** Whether Ansible would not keep the hosts in step, and would therefore ignore {@code run_once}. */
    private boolean isFree;

    /** The handlers that a play with {@code force_handlers} has begun. */
    private final List<TaskRun> handlerRuns = new ArrayList<>();

    /** The checkpoint of a task variable, and the index of the step that follows it. */
    private record Checkpoint(Task task, int nextStep) {}

    private Optional<Checkpoint> lastCheckpoint = Optional.empty();

    PlayRun(
            VariableSources sources,
            HostSelector selector,
            ReachedSteps reachedSteps,
            GuardTracker guards,
            PlaybookRun.Source source,
            Play play) {
        this.guards = guards;
        this.sources = sources;
        this.selector = selector;
        this.reachedSteps = reachedSteps;
        taskListener = source.taskListener();
        this.play = play;
        stages = sources.stages();
        problems = stages.problems();
        writer = stages.writer();
        scopes = new PlayScopes(sources, play, members);
        facts = new FactGathering(scopes, selector, new HashSet<>());
        notifications = new HandlerNotifications(scopes, source.inheritedHandlers());
        reader = new PlayReader(sources.files(), stages, play, scopes);
        root = Task.ofPlay(play.keys());
        variableFiles = new VariableFiles(scopes, root);
    }

    /** Runs a play of a playbook. {@code imported} has the conditions, tags and variables of the imports around it. */
    void runPlay(List<Mapping> imported) {
        for (var entry : play.keys().entries()) {
            boolean asksNothing = entry.name().equals("vars_prompt")
                    && Task.listItems(root.find("vars_prompt")).isEmpty();
            if (!PLAY_KEYS.contains(entry.name()) && !TaskSyntax.KEYWORDS.contains(entry.name()) && !asksNothing) {
                problems.report(ProblemLog.describe(
                        Refusals.unsupported(
                                        "the keyword " + entry.name(),
                                        entry.name().equals("vars_prompt")
                                                ? "pass the value with -e"
                                                : "check the spelling")
                                .at(entry.key().position()),
                        root,
                        "",
                        Concealment.NONE));
            }
        }
        problems.warnAboutKeywordsWithoutEffect(root);
        play.variables().putAll(Task.readVariables(Task.find(play.keys(), "vars")));
        // As in Ansible, an import overrides the variables of its plays and of the imports within them.
        imported.reversed().forEach(keys -> play.variables().putAll(Task.readVariables(Task.find(keys, "vars"))));
        boolean hasComputedHosts =
                root.find("hosts").stream().flatMap(YamlValue::streamScalars).anyMatch(YamlValue.Scalar::isTemplate);
        if (hasComputedHosts) {
            variableFiles.loadWithoutHost();
        }
        var scope = scopes.createStatic(root);
        var pattern = selector.parsePattern(
                root.find("hosts").orElseThrow(() -> Refusals.create("no-hosts", "the play has no `hosts`", "")),
                scope);
        var hosts = sort(
                selector.selectHosts(pattern),
                scope.findKeyword("order").orElse("inventory").toString());
        if (hosts.isEmpty()) {
            return;
        }
        if (!hasComputedHosts) {
            variableFiles.loadWithoutHost();
            scope = scopes.createStatic(root);
        }
        isFree = scope.findKeyword("strategy")
                .or(() -> sources.files().findSetting("strategy"))
                .orElse("")
                .toString()
                .matches("(.*[._])?(free|host_pinned)");
        forcesHandlers = scope.findFlag("force_handlers").orElse(sources.files().isEnabled("force_handlers"));
        writer.beginPlay(new TaskOrigin.Play(
                new TaskLoop(scope).findName().orElseGet(pattern::toString), root.formatLocation()));
        members.all = hosts;
        // A lookup in the keywords of the play can add a step, which does not belong to a batch of the previous play.
        writer.beginBatch(pattern, OptionalInt.empty(), play.keys().position());
        var parent = new Task(
                root.own(),
                imported.stream().map(keys -> Task.without(keys, "vars")).toList(),
                List.of(),
                Map.of(),
                Optional.empty());
        var gathering = facts.selectHosts(scope.findFlag("gather_facts"), hosts);

        var roles = reader.readRoles(root.find("roles"), parent, play.roleHandlers());
        // The listed roles precede those that they import.
        var listed = sources.files().isEnabled("private_role_vars") ? play.privateRoles() : play.roles();
        listed.addAll(0, roles.stream().map(PlayNode.RoleRun::role).toList());
        var requested = facts.request(root, gathering);
        // Ansible reads the sections in this order, which decides the precedence among imported roles.
        var before = reader.readTasks(root.find("pre_tasks"), parent);
        var after = reader.readTasks(root.find("post_tasks"), parent);
        var tasks = new ArrayList<PlayNode>(roles);
        tasks.addAll(reader.readTasks(root.find("tasks"), parent));
        // The condition of an import does not apply to the handlers of a play.
        PlayReader.addHandlers(reader.readTasks(root.find("handlers"), root), play.ownHandlers());
        var sizes = stages.evaluate(root, () -> scopes.createStatic(root).findKeyword("serial"))
                .map(Values::splitList)
                .orElse(List.of());
        int roleCount = play.roles().size();
        int handlerCount = play.includedHandlers().size();
        for (int from = 0, number = 0; from < hosts.size(); number++) {
            int size = sizes.isEmpty()
                    ? hosts.size()
                    : parseBatchSize(sizes.get(Math.min(number, sizes.size() - 1)), hosts.size());
            var batch = hosts.subList(from, Math.min(hosts.size(), from + size));
            from += size;
            members.batch = batch;
            var gathered = intersect(batch, gathering);
            facts.beginBatch(root, gathered, requested);
            batch.forEach(variableFiles::load);
            if (!gathered.isEmpty()) {
                facts.setUsers(root, gathered);
                stages.tasks().begin(TaskSummary.ofFactGathering(root, writer.findPlay(), gathered));
                stages.tasks().end(/* isFinished= */ true);
            }
            writer.beginBatch(
                    sizes.isEmpty() && !sources.inventory().isModified() ? pattern : toPattern(batch),
                    sizes.isEmpty() ? OptionalInt.empty() : OptionalInt.of(size),
                    play.keys().position());
            if (sizes.isEmpty()) {
                runSections(batch, List.of(before, tasks, after));
            } else {
                runBatch(batch, List.of(before, tasks, after));
            }
            // Each batch starts without the roles that a dynamic include has added.
            play.roles().subList(roleCount, play.roles().size()).clear();
            play.includedHandlers()
                    .subList(handlerCount, play.includedHandlers().size())
                    .clear();
        }
        hosts.forEach(HostState::finishPlay);
    }

    private static HostPattern toPattern(List<HostState> hosts) {
        return new HostPatternParser(_ -> {})
                .parseArgument(hosts.stream().map(HostState::name).collect(Collectors.joining(",")))
                .orElseThrow();
    }

    /** Runs a runbook as one play, whose hosts are those of all its steps. */
    void runRunbook(RunbookPlay runbook) {
        var loaded = sources.loaded();
        var selected = new LinkedHashSet<HostState>();
        loaded.selectedSteps().forEach(step -> selected.addAll(selector.selectStepHosts(step.hosts())));
        var hosts = selected.stream()
                .filter(state -> sources.inventory().checkConnection(state.host()))
                .toList();
        members.all = hosts;
        members.batch = hosts;
        var taskReader = new RunbookTaskReader(reader, loaded);
        var tasks = taskReader.read(runbook.tasks(), root);
        PlayReader.addHandlers(taskReader.read(runbook.handlers(), root), play.ownHandlers());
        facts.beginBatch(root, hosts, facts.request(root, hosts));
        runSections(hosts, List.of(tasks, List.of()));
    }

    /** Runs a step of a runbook on those of its hosts that have reached it. A role sees them as the hosts of its play. */
    private void runStep(PlayNode.RunbookStep node, List<HostState> reached) {
        var step = node.source().step();
        if (!step.isSelectedBy(sources.loaded().options())) {
            return;
        }
        var all = members.all;
        int handlerCount = play.includedHandlers().size();
        members.all = selector.selectStepHosts(step.hosts());
        members.batch = intersect(members.all, wholeBatch);
        try {
            var hosts = intersect(members.all, reached);
            if (members.all.isEmpty() && node.source().isTyped() && node.node() instanceof PlayNode.Single(var task)) {
                // A lint rule reports a required step that has no hosts.
                writer.setHosts(step.hosts());
                writer.beginTask(task, Optional.of(step), false);
                reachedSteps.record(task, step, List.of());
            }
            run(List.of(node.node()), hosts);
            // The steps after an included role can rely on its handlers. As at the end of a play, there are two passes.
            var added = List.copyOf(play.includedHandlers()
                    .subList(handlerCount, play.includedHandlers().size()));
            if (!added.isEmpty()) {
                runHandlers(hosts, added);
                runHandlers(hosts, added);
            }
        } finally {
            members.all = all;
            members.batch = wholeBatch;
        }
    }

    private void runBatches(PlayNode.Batches node, List<HostState> reached) {
        var block = node.block();
        var hosts = selector.orderForBatches(intersect(selector.selectStepHosts(block.hosts()), reached));
        int size = block.serial().orElseThrow();
        var all = wholeBatch;
        isInSerialBlock = true;
        try {
            for (int from = 0; from < hosts.size(); from += size) {
                members.batch = hosts.subList(from, Math.min(hosts.size(), from + size));
                writer.beginBatch(toPattern(members.batch), block.serial(), block.position());
                runBatch(members.batch, List.of(List.of(node.node()), List.of()));
            }
        } finally {
            isInSerialBlock = false;
            wholeBatch = all;
            members.batch = all;
            writer.beginBatch(block.hosts(), OptionalInt.empty(), block.position());
        }
    }

    private static List<HostState> intersect(List<HostState> ordered, List<HostState> others) {
        return ordered.stream().filter(Set.copyOf(others)::contains).toList();
    }

    /** Returns false if a host is certain to skip a task. A condition on a planned output ends no stage here. */
    private boolean mayRun(Task task, HostState host) {
        var scope = scopes.create(task, host);
        var typed = sources.typedSteps().find(task);
        try {
            return TaskLoop.hasLoop(task)
                    || stages.evaluate(
                            task,
                            () -> scope.holds(task.listConditions().stream()
                                    .filter(written -> typed.flatMap(step ->
                                                    new TypedTask(sources, scope, step).findPlannedCondition(written))
                                            .isEmpty())
                                    .toList()));
        } catch (JinjaException | MissingValueException _) {
            // The task itself reports the error or the doubt.
            return true;
        }
    }

    /**
     * Runs a batch of {@code serial}. A checkpoint in the middle of the batch is followed by another at its end, because
     * a failure in the next batch would otherwise take the finished hosts back to the middle of their procedure.
     */
    private void runBatch(List<HostState> batch, List<List<PlayNode>> sections) {
        lastCheckpoint = Optional.empty();
        runSections(batch, sections);
        if (lastCheckpoint.isPresent()
                && writer.nextIndex() > lastCheckpoint.get().nextStep()) {
            writeCheckpoint(lastCheckpoint.get().task(), "Checkpoint after the batch", batch);
        }
    }

    private void runSections(List<HostState> batch, List<List<PlayNode>> sections) {
        wholeBatch = batch;
        if (!forcesHandlers) {
            runEachSection(batch, sections);
            return;
        }
        // The interpreter must still be in this batch when it learns of a failure.
        var boundary = new Progress.Boundary(play.keys().position(), "a play with `force_handlers` begins or ends");
        stages.end(boundary);
        stages.setForcesHandlers(true);
        try {
            runEachSection(batch, sections);
            stages.end(boundary);
        } catch (Stages.RunFailedException e) {
            if (stages.beginForcedHandlers()) {
                runForcedHandlers(batch);
                stages.end(boundary);
            }
            throw e;
        } finally {
            stages.setForcesHandlers(false);
        }
    }

    private void runEachSection(List<HostState> batch, List<List<PlayNode>> sections) {
        for (var section : sections) {
            run(section, batch);
            flushHandlers(batch);
        }
        // No task has named these handlers, as when a tag has left the task out.
        if (!isInSerialBlock && notifications.takeOverRemaining(listActive(batch))) {
            flushHandlers(batch);
            flushHandlers(batch);
        }
    }

    /** Runs the due handlers like an `always` section. As in Ansible, a handler that has failed is not repeated. */
    private void runForcedHandlers(List<HostState> hosts) {
        for (var host : hosts) {
            host.failures.clear();
            host.topics.clear();
            host.notifications.clear();
            stages.dueHandlers()
                    .listDue(play.listHandlers(), host.name())
                    .forEach(handler -> host.notifications.put(handler, Trigger.ALWAYS));
        }
        handlerRuns.stream().filter(TaskRun::hasFailed).forEach(run -> run.state.notifications.remove(run.task));
        stages.setInAlways(true);
        try {
            for (var handler : play.listHandlers()) {
                hosts.forEach(host -> host.failures.clear());
                runHandlers(hosts, List.of(handler));
            }
        } finally {
            stages.setInAlways(false);
        }
    }

    private static List<HostState> sort(List<HostState> hosts, String order) {
        var sorted = switch (order.replaceFirst("^reverse_", "")) {
            case "inventory", "shuffle" -> hosts;
            case "sorted" ->
                hosts.stream().sorted(Comparator.comparing(HostState::name)).toList();
            default -> throw Refusals.create("wrong-value", "unknown order " + order, "");
        };
        return order.startsWith("reverse_") ? sorted.reversed() : sorted;
    }

    private static int parseBatchSize(String text, int hosts) {
        if (!text.matches("\\d{1,6}%?")) {
            throw Refusals.create(
                    "wrong-value", "`serial` must be a number of hosts, a percentage, or a list of those", "");
        }
        int number = Integer.parseInt(text.replace("%", ""));
        return text.endsWith("%") ? Math.max(1, (int) (number / 100.0 * hosts)) : number == 0 ? hosts : number;
    }

    private static List<HostState> listActive(List<HostState> hosts) {
        return hosts.stream().filter(HostState::isActive).toList();
    }

    private void run(List<PlayNode> nodes, List<HostState> hosts) {
        guards.runList(nodes, () -> runNodes(nodes, hosts));
    }

    private void runNodes(List<PlayNode> nodes, List<HostState> hosts) {
        for (var node : nodes) {
            var active = listActive(hosts);
            if (active.isEmpty()) {
                return;
            }
            switch (node) {
                case PlayNode.Single(var task) -> runSingle(task, active);
                case PlayNode.Block block -> runBlock(block, active);
                case PlayNode.RunbookStep step -> runStep(step, active);
                case PlayNode.Batches batches -> runBatches(batches, active);
                case PlayNode.RoleRun role -> runRole(role, active);
            }
        }
    }

    private void runSingle(Task task, List<HostState> hosts) {
        try {
            problems.reportFailures(task.own(), () -> runTask(task, hosts, Map.of()));
        } catch (Stages.RunFailedException e) {
            if (!stages.isInAlways() || !stages.hasStarted() || stages.isCleanup()) {
                throw e;
            }
            // The run was stopped within an `always` section, whose remaining tasks become the cleanup.
            problems.report(Problem.at(
                            task.own().position(),
                            "task-failed",
                            "the run was stopped at task \"" + task.describe() + "\" of an `always` section",
                            "check whether that task has done its work on every host")
                    .asWarning());
            stages.discardPendingSteps();
            stages.beginCleanup();
        }
    }

    /** Runs nodes that a forecast cannot be sure about, given the unknown value for each affected host. */
    private void runInDoubt(Map<HostState, Optional<String>> hosts, Consumer<List<HostState>> work) {
        var certain =
                hosts.keySet().stream().filter(host -> host.doubt.isEmpty()).toList();
        certain.forEach(host -> host.doubt = hosts.getOrDefault(host, Optional.empty()));
        try {
            work.accept(List.copyOf(hosts.keySet()));
        } finally {
            certain.forEach(host -> host.doubt = Optional.empty());
        }
    }

    private void runRole(PlayNode.RoleRun node, List<HostState> hosts) {
        run(node.dependencies(), hosts);
        var certain =
                hosts.stream().filter(host -> host.possibleEndOfRole.isEmpty()).toList();
        run(node.tasks(), hosts);
        hosts.forEach(host -> host.hasLeftRole = false);
        certain.forEach(host -> host.possibleEndOfRole = Optional.empty());
        hosts.forEach(HostState::leaveBlock);
        var identity = node.role().identity();
        for (var host : listActive(hosts)) {
            if (host.startedRoles.contains(identity)) {
                host.finishedRoles.add(identity);
            }
        }
    }

    /** A block with {@code always} has its own stages, so that a failure is known to be inside or outside the block. */
    private void runBlock(PlayNode.Block block, List<HostState> hosts) {
        if (block.always().isEmpty() || stages.isInAlways()) {
            runWithRescue(block, hosts);
            runAlways(block, hosts);
            return;
        }
        var end = new Progress.Boundary(block.position(), "a block with `always` ends");
        stages.enterBlock(new Progress.Boundary(block.position(), "a block with `always` begins"));
        try {
            runWithRescue(block, hosts);
            stages.end(end);
        } catch (Stages.RunFailedException e) {
            if (!stages.hasStarted()) {
                refuseClearedErrors(block);
            }
            stages.discardPendingSteps();
            stages.beginCleanup();
        } finally {
            stages.leaveBlock();
        }
        stages.setInAlways(true);
        try {
            runAlways(block, hosts);
        } finally {
            stages.setInAlways(false);
        }
        if (stages.isCleanup()) {
            stages.end(end);
            throw new Stages.RunFailedException();
        }
    }

    /** Explains why a playbook fails here that continues in Ansible. */
    private void refuseClearedErrors(PlayNode.Block block) {
        GuardTracker.streamTasks(block.always())
                .flatMap(YamlValue::streamScalars)
                .filter(text -> text.text().equals("clear_host_errors"))
                .findFirst()
                .ifPresent(text -> problems.report(Problem.at(
                        text.position(),
                        "ansible-construct",
                        "continuing after a failure with `meta: clear_host_errors` is not supported",
                        HANDLE_FAILURE)));
    }

    private void runWithRescue(PlayNode.Block block, List<HostState> hosts) {
        if (block.rescue().isEmpty()) {
            run(block.tasks(), hosts);
            return;
        }
        var certain =
                hosts.stream().filter(host -> host.possibleFailure.isEmpty()).toList();
        hosts.forEach(host -> host.rescueDepth++);
        try {
            run(block.tasks(), hosts);
        } finally {
            hosts.forEach(host -> host.rescueDepth--);
        }
        var rescued = new LinkedHashMap<HostState, Optional<String>>();
        for (var host : hosts) {
            if (host.failures.poll() != null || host.possibleFailure.isPresent()) {
                rescued.put(host, host.possibleFailure);
            }
        }
        certain.forEach(host -> host.possibleFailure = Optional.empty());
        var failedTwice =
                hosts.stream().filter(host -> !host.failures.isEmpty()).toList();
        runInDoubt(rescued, failed -> run(block.rescue(), failed));
        hosts.stream().filter(host -> !rescued.containsKey(host)).forEach(HostState::leaveBlock);
        failUnrescuedHosts(failedTwice, block.position());
    }

    /** Runs the {@code always} section, also on the hosts that have failed. Those hosts stay failed. */
    private void runAlways(PlayNode.Block block, List<HostState> hosts) {
        var earlier = new HashMap<HostState, List<Problem>>();
        for (var host : hosts) {
            earlier.put(host, List.copyOf(host.failures));
            host.failures.clear();
        }
        // As in Ansible, each further failure that a host shares with another host skips one more section of the block.
        run(
                block.always(),
                hosts.stream()
                        .filter(host -> earlier.getOrDefault(host, List.of()).size() < 2)
                        .toList());
        earlier.forEach((host, failures) -> {
            if (host.failures.isEmpty()) {
                host.failures.addAll(failures);
            }
        });
        hosts.forEach(HostState::leaveBlock);
    }

    /** Fails the run if one of the hosts, which share the failure of another host, has no {@code rescue} section ahead. */
    private void failUnrescuedHosts(List<HostState> hosts, SourcePosition position) {
        for (var host : hosts) {
            if (host.rescueDepth > 0) {
                continue;
            }
            var cause = host.failures.getFirst();
            var problem = cause.withHint("as in Ansible, `run_once` and `any_errors_fatal` also fail " + host.name()
                    + ", and no `rescue` section handles that failure");
            // The other hosts have handled the failure, so their tasks must run even in the first stage.
            stages.end(new Progress.Boundary(position, "a host fails"));
            stages.limits().noteEstimateIf(stages.isForecast());
            if (stages.failRun(problem, host.name())) {
                host.failures.clear();
            }
        }
        if (hasUnhandledFailure(position)) {
            endPlay();
        }
    }

    /** Returns whether a task has failed, and nothing handles that. The pending steps run first, as they would in Ansible. */
    private boolean hasUnhandledFailure(SourcePosition position) {
        stopAfterRefusal();
        if (!stages.hasFailures() || stages.isCleanup()) {
            return false;
        }
        stages.end(new Progress.Boundary(position, "the next task fails"));
        return true;
    }

    private void stopAfterRefusal() {
        if (stages.hasStarted() && problems.hasNewErrors()) {
            throw new Stages.RunFailedException();
        }
    }

    /** Ends the play after a failure that nothing handles. In an {@code always} section, the other hosts continue. */
    private void endPlay() {
        if (!stages.isInAlways()) {
            throw new Stages.RunFailedException();
        }
        stages.beginCleanup();
    }

    private boolean isSelectedByTags(Task task, TaskScope scope) {
        var tags = task.listInherited("tags").stream()
                .flatMap(value -> scope.evaluateNow(value).stream())
                .flatMap(value -> Values.splitList(value).stream())
                .map(String::strip)
                .collect(Collectors.toSet());
        return isInHandler
                || task.findOwnSource().isPresent()
                || sources.loaded().options().selectsTask(tags);
    }

    /** Runs a task, or a handler with the notification of each host. */
    private void runTask(Task task, List<HostState> reached, Map<HostState, Trigger> triggers) {
        // Ansible skips the tasks of a completed role one by one, so a role that it imports runs again.
        var once = task.findRole()
                .filter(role -> !role.allowsDuplicates() && !isInHandler)
                .map(Role::identity);
        var hosts = reached.stream()
                .filter(host -> once.filter(host.finishedRoles::contains).isEmpty())
                .toList();
        if (isInHandler && task.findOwnSource().isPresent()) {
            var pattern = task.findOwnSource().get().step().hosts();
            hosts = pattern.equals(HostPattern.all()) ? hosts : intersect(hosts, selector.selectStepHosts(pattern));
        }
        if (hosts.isEmpty()) {
            return;
        }
        var scope = scopes.create(task, hosts.getFirst());
        var typed = sources.typedSteps().find(task).map(RunbookPlay.Single::step);
        if (!stages.evaluate(task, () -> isSelectedByTags(task, scope))) {
            return;
        }
        if (isInHandler) {
            PlayReader.requireValidHandler(task);
        }
        boolean runsOnce = !isFree && !task.is(PlayControl.META) && scope.mayHaveFlag("run_once", true);
        var action = PlayReader.findActionName(task);
        if (action.isPresent()) {
            runComputedAction(task, action.get(), runsOnce ? hosts.subList(0, 1) : hosts);
            return;
        }
        if (typed.isPresent()) {
            reachedSteps.checkFailureHandling(task, typed.get(), hosts.getFirst().rescueDepth > 0, stages.isInAlways());
            // A handler that failed after such a step could not get the old files back.
            if (StepSafeguards.limitsRollback(typed.get()) && hosts.stream().anyMatch(host -> mayRun(task, host))) {
                flushHandlers(wholeBatch);
            }
        }
        if (task.source().isPresent()) {
            writer.setHosts(
                    isInHandler ? toPattern(hosts) : task.source().get().step().hosts());
        }
        writer.beginTask(task, typed, runsOnce);
        sources.reader().beginTask(task.formatLocation(), writer.nextIndex());
        writer.setHandler(isInHandler);
        var ownGuards = guards.listGuards(task, scope, stages.limits().hasUnreadTasks());
        writer.setGuards(ownGuards);
        writer.setSecretOutput(
                task.findRegister().filter(OutputPolicy::namesSecret).isPresent());
        var name = task.source().map(source -> source.step().name()).orElseGet(task::describe);
        // Ansible runs these modules for the first host only, but without sharing their results.
        if (runsOnce || sources.modules().has(task, ModuleTrait.RUNS_ON_FIRST_HOST)) {
            hosts = selectFirstHost(task, hosts, triggers);
        }
        var runs = new ArrayList<TaskRun>();
        for (var host : hosts) {
            runs.add(new TaskRun(scopes, task, host, triggers.getOrDefault(host, Trigger.ALWAYS), stages.isInAlways()));
        }
        int limit = findThrottle(scope, runs.size(), typed.isPresent());
        if (isInHandler && forcesHandlers) {
            handlerRuns.addAll(runs);
        }
        start(task, runs);
        // The output of a runbook lists its steps instead. Ansible does not count `meta` as a task.
        if (task.source().isEmpty() && !task.is(PlayControl.META)) {
            var summary = TaskSummary.of(scope, writer.findPlay(), runs);
            name = summary.name();
            writer.nameTask(name);
            stages.tasks().begin(summary);
        }
        boolean isFinished = false;
        try {
            runUntilDoneOrFailed(task, runs, limit);
            isFinished = true;
        } finally {
            stages.tasks().end(isFinished);
            // An `always` section can read the result of the task that has failed the run.
            for (var run : runs) {
                (runsOnce ? members.batch : List.of(run.state)).forEach(run::publish);
            }
        }
        typed.ifPresent(step -> reachedSteps.record(task, step, runs));
        taskListener.accept(runs.size());
        problems.warnAboutTestsOfMessages(task, sources.modules().getSyntax(task));
        guards.record(task, name, scope, runs, sources.modules().has(task, ModuleTrait.ALWAYS_FAILS));
        recordFailures(task, runs, runsOnce);
        for (var run : runs) {
            if (isInHandler && run.findFailure().isEmpty()) {
                stages.dueHandlers().recordRun(task, run.state.name());
            }
            run.listNotifications().forEach((topic, trigger) -> notifications.add(topic, trigger, run, isInHandler));
            notifications.takeOverNotifiedBy(run);
        }
        changeInventory(runs);
        facts.update(task, runs, runsOnce);
        variableFiles.reloadAfter(runs);
        runMetaActions(runs);
        guards.runGuardedBy(ownGuards, () -> runInclusions(task, runs));
        if (hasCheckpoint(task, scope)) {
            writeCheckpoint(task, runs);
        }
    }

    /** Runs a task whose module is a template. The hosts that select the same module run it together. */
    private void runComputedAction(Task task, YamlValue name, List<HostState> hosts) {
        if (isInHandler) {
            throw Refusals.unsupported(
                    "a template as the module of a handler",
                    "write one handler for each module, and select it with `when`");
        }
        var byModule = new LinkedHashMap<String, List<HostState>>();
        for (var host : hosts) {
            var module = stages.evaluate(task, () -> scopes.create(task, host).evaluateText(name));
            byModule.computeIfAbsent(module, _ -> new ArrayList<>()).add(host);
        }
        byModule.forEach((module, selected) -> run(List.of(reader.readAction(task, module)), selected));
    }

    /** Evaluates the loops, and ends the play if their items, the hosts and the enclosing loops multiply to too much work. */
    private void start(Task task, List<TaskRun> runs) {
        long items = 0;
        for (var run : runs) {
            run.start();
            items += run.countRemainingItems();
            if (items * repetitions > MAX_TASK_ITEMS) {
                problems.report(Problem.at(
                        task.own().position(),
                        "evaluation-limit",
                        "the task exceeds the limit of " + MAX_TASK_ITEMS
                                + " items, counted over all hosts and the loops of enclosing includes",
                        "pass the whole list to one task, as with `template`, or use `serial` or --limit"));
                throw new Stages.RunFailedException();
            }
        }
    }

    /** Runs a task on all hosts, even if it fails on some. A resume comes back here to repeat the items that have failed. */
    private void runUntilDoneOrFailed(Task task, List<TaskRun> runs, int throttle) {
        while (true) {
            for (int from = 0; from < runs.size(); from += throttle) {
                runItems(task, runs.subList(from, Math.min(runs.size(), from + throttle)));
            }
            if (!hasUnhandledFailure(task.own().position())) {
                return;
            }
            runs.forEach(notifications::recordBeforeStop);
            // Such a task, which often ends a `rescue` section, would fail again in every resume.
            boolean alwaysFails = sources.modules().has(task, ModuleTrait.ALWAYS_FAILS)
                    && task.listConditions().isEmpty();
            if (alwaysFails || !stages.offerRetry()) {
                endPlay();
                return;
            }
            runs.forEach(TaskRun::reopenFailedItems);
        }
    }

    private boolean hasCheckpoint(Task task, TaskScope scope) {
        var written = task.findOwnVariable(CHECKPOINT);
        if (written.isEmpty()) {
            return false;
        }
        if (stages.evaluate(task, () -> scope.evaluateNow(written.get())).orElse(false) instanceof Boolean isSet) {
            return isSet;
        }
        throw Refusals.invalid(written.get(), CHECKPOINT + " must be true or false");
    }

    /** Adds a checkpoint after a task that has run somewhere. Unlike the step, it leaves the handlers where Ansible runs them. */
    private void writeCheckpoint(Task task, List<TaskRun> runs) {
        if (runs.stream().flatMap(run -> run.items.stream()).allMatch(ItemRun::isSkipped)
                || runs.stream().anyMatch(run -> run.findFailure().isPresent())) {
            return;
        }
        if (forcesHandlers) {
            problems.warnOfDifference(
                    task.own().position(),
                    "a rollback to this checkpoint does not run the forced handlers, although the earlier changes stay",
                    "add `meta: flush_handlers` before the checkpoint, or move the work of the handler into an `always` section");
        }
        var hosts = runs.stream().map(run -> run.state).toList();
        writeCheckpoint(task, "Checkpoint after \"" + task.describe() + "\"", hosts);
    }

    private void writeCheckpoint(Task task, String name, List<HostState> hosts) {
        writer.beginTask(task, Optional.empty(), false);
        for (var host : hosts) {
            var part = new HostStep(host.name(), name);
            part.setContent(new HostStep.Content(name, List.of(), Optional.empty(), /* isReadOnly= */ true, List.of()));
            writer.add(new StepWriter.Entry(
                    part,
                    new StepWriter.Kind(ActionStep.CHECKPOINT),
                    name,
                    task.getCall().key(),
                    new ActionStep.Parameters(List.of()),
                    HostTask.UNCONDITIONAL,
                    StepWriter.Effects.NONE,
                    Set.of()));
        }
        writer.flush();
        lastCheckpoint = Optional.of(new Checkpoint(task, writer.nextIndex()));
    }

    /** Returns how many of the hosts of a task may run it at once. */
    private int findThrottle(TaskScope scope, int hosts, boolean isTyped) {
        int limit = stages.evaluate(scope.task(), () -> scope.keywords().findThrottle())
                .orElse(hosts);
        // A typed step may coordinate its hosts, so it cannot be split. A delegated step runs for one host at a time.
        if (isTyped
                && limit < hosts
                && scope.task().findInherited("delegate_to").isEmpty()) {
            throw Refusals.unsupported("`throttle` on a typed step", "set `serial` on the play instead");
        }
        return isTyped ? hosts : limit;
    }

    /** Returns the host of a task with {@code run_once}. For a handler, that is the first host that has notified it. For a typed step of a runbook, it is the first host that meets the condition. */
    private List<HostState> selectFirstHost(Task task, List<HostState> hosts, Map<HostState, Trigger> triggers) {
        for (var host : hosts.subList(0, hosts.size() - 1)) {
            try {
                if (!stages.evaluate(task, triggers.getOrDefault(host, Trigger.ALWAYS)::holds)
                        || (task.findOwnSource()
                                        .filter(RunbookPlay.Single::isTyped)
                                        .isPresent()
                                && !mayRun(task, host))) {
                    continue;
                }
                stages.limits().noteEstimateIf(host.findDoubt().isPresent());
            } catch (MissingValueException e) {
                stages.limits().noteEstimate();
            }
            return List.of(host);
        }
        return List.of(hosts.getLast());
    }

    /** Lets all hosts work through their items and attempts. The hosts that wait for a result share a stage. */
    private void runItems(Task task, List<TaskRun> runs) {
        var reads = sources.reads();
        while (true) {
            reads.readTogether(
                    () -> runs.stream()
                            .flatMap(run -> run.listPreviews().stream())
                            .toList(),
                    () -> runs.forEach(TaskRun::advance));
            stopAfterRefusal();
            writer.flush();
            var waiting = runs.stream()
                    .flatMap(run -> run.listWaitingItems().stream())
                    .toList();
            if (waiting.isEmpty()) {
                return;
            }
            boolean pauses = waiting.stream()
                    .flatMap(item -> item.findCall().stream())
                    .anyMatch(call -> call instanceof ModuleCall.Pause || call instanceof ModuleCall.Prompt);
            stages.end(
                    Progress.Boundary.of(task, pauses ? "waits" : "has a result that decides how the play continues"));
            if (pauses) {
                reads.announcePause();
            }
            var pause = Collections.max(waiting.stream().map(ItemRun::pause).toList());
            reads.pause(pause);
            if (pause.isPositive()) {
                sources.files().forgetClock();
            }
            reads.readTogether(
                    () -> waiting.stream()
                            .<Runnable>map(item -> item::previewContinuation)
                            .toList(),
                    () -> runs.forEach(TaskRun::resume));
        }
    }

    /** Sends the failed hosts to their {@code rescue} sections, as {@code StrategyBase} and the linear strategy do. */
    private void recordFailures(Task task, List<TaskRun> runs, boolean runsOnce) {
        var others = new ArrayList<>(members.batch);
        others.removeIf(host -> host.hasLeftPlay);
        boolean isFatal = runsOnce || runs.getFirst().createScope(Map.of()).mayHaveFlag("any_errors_fatal", true);
        if (isFatal && others.size() > 1 && runs.getFirst().state.rescueDepth > 0) {
            warnAboutSharedFailure(task, runsOnce);
        }
        Optional<Problem> cause = Optional.empty();
        for (var run : runs) {
            var failure = run.findFailure();
            if (failure.isPresent()) {
                cause = failure;
                others.remove(run.state);
                run.state.failures.add(failure.get());
                run.publishFailure();
            }
            run.findPossibleFailure()
                    .ifPresent(subject -> (isFatal ? members.batch : List.of(run.state))
                            .forEach(host -> host.recordPossibleFailure(subject)));
        }
        if (cause.isEmpty() || !isFatal || stages.isCleanup()) {
            return;
        }
        for (var host : others) {
            // Ansible fails the other hosts of a task with run_once twice, so they skip one rescue section
            // (ansible#16937).
            host.failures.addAll(Collections.nCopies(runsOnce ? 2 : 1, cause.get()));
        }
        failUnrescuedHosts(others, task.own().position());
    }

    private void warnAboutSharedFailure(Task task, boolean runsOnce) {
        var summary = runsOnce
                ? "after a failure with `run_once`, the other hosts skip the next section of the task's block. Ansible then continues without them, but this run fails unless an outer `rescue` handles them"
                : "after a `rescue` with `any_errors_fatal`, all hosts continue. Ansible leaves the hosts on which the task has succeeded out of later plays";
        task.findInherited(runsOnce ? "run_once" : "any_errors_fatal")
                .ifPresent(keyword -> problems.warnOfDifference(keyword.position(), summary, ""));
    }

    /** Applies the memberships of a task that has finished on all hosts. */
    private void changeInventory(List<TaskRun> runs) {
        var variables = new HashMap<String, Map<String, Object>>();
        for (var run : runs) {
            for (var item : run.items) {
                if (!item.result.hasFailed && item.findCall().orElse(null) instanceof ModuleCall.Membership change) {
                    sources.inventory().addMember(item.toMembership(change), item.doubt());
                    var ofHost = variables.computeIfAbsent(change.host(), _ -> new HashMap<>());
                    change.variables().forEach((name, value) -> ofHost.put(name, item.toVariable(value)));
                }
            }
        }
        sources.inventory().regroup(variables);
    }

    private void runMetaActions(List<TaskRun> runs) {
        var flushing = new LinkedHashMap<HostState, Optional<String>>();
        for (var run : runs) {
            for (var item : run.items) {
                if (!(item.findCall().orElse(null) instanceof ControlCall.Meta(var action))) {
                    continue;
                }
                switch (action) {
                    case "flush_handlers" -> {
                        if (isInHandler) {
                            throw Refusals.create("wrong-value", "a handler cannot flush the handlers", "");
                        }
                        flushing.put(run.state, item.doubt());
                    }
                    case "end_host" -> run.state.leavePlay(item.doubt());
                    case "end_play", "end_batch" -> {
                        // As in Ansible, the first host decides for all.
                        if (run.equals(runs.getFirst())) {
                            (action.equals("end_play") ? members.all : members.batch)
                                    .forEach(host -> host.leavePlay(item.doubt()));
                        }
                    }
                    case "end_role" -> {
                        if (isInHandler || run.task.findRole().isEmpty()) {
                            throw Refusals.create("wrong-value", "only a task of a role can end that role", "");
                        }
                        run.state.leaveRole(item.doubt());
                    }
                    case "clear_facts" -> {
                        stages.limits().noteEstimateIf(item.doubt().isPresent());
                        if (item.doubt().isEmpty() && run.equals(runs.getFirst())) {
                            members.batch.forEach(HostState::clearFacts);
                        }
                    }
                    case "clear_host_errors" ->
                        problems.warnOfDifference(
                                run.task.own().position(),
                                "`clear_host_errors` has no effect, because a failure that nothing handles ends the run on all hosts",
                                HANDLE_FAILURE);
                    case "noop" -> {}
                    default ->
                        throw Refusals.unsupported("`meta: " + action + "`", "use `when` to skip tasks or hosts");
                }
            }
        }
        runInDoubt(flushing, this::flushHandlers);
    }

    /** The hosts that include the same file with the same item. As in Ansible, they run the file together. */
    private record Inclusion(
            Map<String, Object> arguments, Map<String, Object> loopVariables, Map<HostState, Optional<String>> hosts) {}

    private void runInclusions(Task task, List<TaskRun> runs) {
        var inclusions = new LinkedHashMap<List<Object>, Inclusion>();
        for (var run : runs) {
            var occurrences = new HashMap<List<Object>, Integer>();
            for (var item : run.items) {
                // A forecast cannot tell when a recursion that depends on a result ends.
                boolean isEndless = item.doubt().isPresent()
                        && openIncludes.contains(task.own().position());
                if (!isEndless && item.findCall().orElse(null) instanceof ControlCall.Include(var arguments)) {
                    List<Object> content = List.of(arguments, item.hasUnknownItem() ? Map.of() : item.loopVariables);
                    var key = List.of(content, occurrences.merge(content, 1, Integer::sum));
                    inclusions
                            .computeIfAbsent(
                                    key,
                                    _ -> new Inclusion(arguments, item.exportLoopVariables(), new LinkedHashMap<>()))
                            .hosts()
                            .put(run.state, item.doubt());
                }
            }
        }
        // All inclusions are read before the first runs, so their handlers and public variables already exist.
        var loaded = new ArrayList<Runnable>();
        for (var inclusion : inclusions.values()) {
            problems.reportFailures(task.getCall().key(), () -> {
                int known = play.includedHandlers().size();
                var nodes = readInclusion(task, inclusion);
                if (inclusion.hosts().values().stream().allMatch(Optional::isPresent)) {
                    notifications
                            .doubtful()
                            .addAll(play.includedHandlers()
                                    .subList(known, play.includedHandlers().size()));
                }
                loaded.add(() -> runInDoubt(inclusion.hosts(), hosts -> run(nodes, hosts)));
            });
        }
        long outer = repetitions;
        repetitions *= runs.stream()
                .mapToLong(run ->
                        run.items.stream().filter(item -> !item.isSkipped()).count())
                .reduce(1, Math::max);
        openIncludes.push(task.own().position());
        try {
            var entering = loaded.isEmpty() ? List.<HostState>of() : listActive(members.batch);
            loaded.forEach(Runnable::run);
            entering.forEach(HostState::leaveBlock);
        } finally {
            openIncludes.pop();
            repetitions = outer;
        }
    }

    private List<PlayNode> readInclusion(Task task, Inclusion inclusion) {
        var arguments = new ModuleArguments(new HashMap<>(inclusion.arguments()), Set.of());
        // The keywords of a dynamic include apply only to the include itself. Its children get those under `apply`.
        var applied = Optional.ofNullable((YamlValue)
                        FreeForm.parse(task.getCall().value(), false).get("apply"))
                .map(value -> Task.asMapping(value, "apply"))
                .orElse(Mapping.empty(task.own().position()));
        var parent = task.withParameters(Task.readVariables(task.find("vars")))
                .withParameters(inclusion.loopVariables())
                .withKeys(applied);
        stages.limits()
                .noteEstimateIf(arguments.values().containsKey("public")
                        && inclusion.hosts().values().stream().anyMatch(Optional::isPresent));
        return task.is(PlayControl.INCLUDE_ROLE)
                ? List.of(reader.readIncludedRole(arguments, parent, false))
                : reader.readTaskFile(arguments, task, parent);
    }

    private void flushHandlers(List<HostState> hosts) {
        runHandlers(hosts, play.listHandlers());
    }

    private void runHandlers(List<HostState> hosts, List<Task> handlers) {
        if (isInHandler || hosts.isEmpty()) {
            return;
        }
        isInHandler = true;
        try {
            listActive(hosts).forEach(notifications::resolveTopics);
            for (var host : listActive(hosts)) {
                for (var handler : stages.dueHandlers().takeAdopted(handlers, host.name())) {
                    host.notifications.put(handler, Trigger.ALWAYS);
                }
            }
            for (var handler : handlers) {
                var notified = new LinkedHashMap<HostState, Trigger>();
                for (var host : listActive(hosts)) {
                    var trigger = host.notifications.remove(handler);
                    if (trigger != null && !trigger.isNever()) {
                        notified.put(host, trigger);
                        notifications.noteRun(handler, host);
                        // If the run skips this flush, the next flush runs the handler.
                        host.doubt.ifPresent(subject -> host.notifications.put(handler, Trigger.unknown(subject)));
                    }
                }
                problems.reportFailures(
                        handler.own(), () -> runTask(handler, List.copyOf(notified.keySet()), notified));
            }
        } finally {
            isInHandler = false;
        }
    }
}
