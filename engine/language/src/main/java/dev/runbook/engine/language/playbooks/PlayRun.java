package dev.runbook.engine.language.playbooks;

import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Expands one play in Ansible's order. Each method takes the hosts that reach a node, with the condition under which they do. */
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

    private final Expansion expansion;
    private final Play play;
    private final PlayReader reader;
    private final Task root;

    /** The number of enclosing blocks that have a {@code rescue} section. */
    private int rescueDepth;

    private boolean isInHandler;

    PlayRun(Expansion expansion, Mapping keys, Path directory) {
        this.expansion = expansion;
        play = new Play(keys, directory);
        reader = new PlayReader(expansion, play);
        root = Task.ofPlay(keys);
    }

    /** Expands a play of a playbook. {@code imported} has the conditions, tags and variables of the imports around it. */
    void runPlay(List<Mapping> imported) {
        for (var entry : play.keys.entries()) {
            if (!PLAY_KEYS.contains(entry.name()) && !Task.KEYWORDS.contains(entry.name())) {
                expansion.report(
                        Refusals.unsupported(
                                        "the keyword " + entry.name(),
                                        entry.name().equals("vars_prompt")
                                                ? "pass the value with -e"
                                                : "check the spelling")
                                .at(entry.key().position()),
                        root,
                        "");
            }
        }
        imported.forEach(keys -> play.variables.putAll(Task.readVariables(Task.find(keys, "vars"))));
        play.variables.putAll(Task.readVariables(Task.find(play.keys, "vars")));
        var scope = expansion.createStaticScope(root, play);
        var pattern = expansion.parsePattern(
                root.find("hosts").orElseThrow(() -> Refusals.create("no-hosts", "the play has no `hosts`", "")),
                scope);
        var hosts = sort(
                expansion.selectHosts(pattern),
                scope.findKeyword("order").orElse("inventory").toString());
        if (hosts.isEmpty()) {
            return;
        }
        play.hosts = hosts.stream().map(HostState::name).toList();
        var parent = new Task(
                root.own(),
                imported.stream().map(keys -> Task.without(keys, "vars")).toList(),
                List.of(),
                Map.of());
        boolean gathers = scope.findFlag("gather_facts")
                .orElse(!expansion.files.findSetting("gathering").equals(Optional.of("explicit")));
        hosts.forEach(host -> host.hasFacts |= gathers);
        var roles = reader.readRoles(root.find("roles"), parent, play.roleHandlers);
        // The listed roles precede those that they import.
        play.roles.addAll(0, roles.stream().map(PlayNode.RoleRun::role).toList());
        hosts.forEach(this::loadPlayVariables);
        if (gathers) {
            hosts.forEach(host -> gatherFacts(root, host));
        }
        // Ansible reads the sections in this order, which decides the precedence among imported roles.
        var before = reader.readTasks(root.find("pre_tasks"), parent);
        var after = reader.readTasks(root.find("post_tasks"), parent);
        var tasks = new ArrayList<PlayNode>(roles);
        tasks.addAll(reader.readTasks(root.find("tasks"), parent));
        PlayReader.addHandlers(reader.readTasks(root.find("handlers"), parent), play.ownHandlers);
        var sizes = scope.findKeyword("serial").map(CommandModules::splitList).orElse(List.of());
        int roleCount = play.roles.size();
        int handlerCount = play.includedHandlers.size();
        for (int from = 0, number = 0; from < hosts.size(); number++) {
            int size = sizes.isEmpty()
                    ? hosts.size()
                    : parseBatchSize(sizes.get(Math.min(number, sizes.size() - 1)), hosts.size());
            var batch = hosts.subList(from, Math.min(hosts.size(), from + size));
            from += size;
            play.batch = batch.stream().map(HostState::name).toList();
            expansion.writer.beginBatch(
                    sizes.isEmpty()
                            ? pattern
                            : new HostPatternParser(_ -> {})
                                    .parseArgument(String.join(",", play.batch))
                                    .orElseThrow(),
                    sizes.isEmpty() ? OptionalInt.empty() : OptionalInt.of(size),
                    play.keys.position());
            runSections(batch, List.of(before, tasks, after));
            // Each batch starts without the roles that a dynamic include has added.
            play.roles.subList(roleCount, play.roles.size()).clear();
            play.includedHandlers
                    .subList(handlerCount, play.includedHandlers.size())
                    .clear();
        }
    }

    /** Expands a role that a runbook includes. Its handlers run at its end. */
    void runRole(List<HostState> hosts, MappingEntry call) {
        play.hosts = hosts.stream().map(HostState::name).toList();
        play.batch = play.hosts;
        hosts.forEach(host -> host.hasFacts = true);
        runSections(
                hosts,
                List.of(
                        List.of(new PlayNode.Single(
                                root.createChild(new Mapping(call.key().position(), List.of(call))))),
                        List.of()));
    }

    private void runSections(List<HostState> batch, List<List<PlayNode>> sections) {
        var active = new LinkedHashMap<HostState, Condition>();
        batch.forEach(host -> active.put(host, Condition.ALWAYS));
        for (var section : sections) {
            run(section, active);
            flushHandlers(active);
        }
        for (var host : batch) {
            Stream.of(host.playVariables, host.topics, host.notifications, host.executions, host.finishedRoles)
                    .forEach(Map::clear);
            host.exits.clear();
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

    private void loadPlayVariables(HostState host) {
        var files = expansion.files;
        for (var entry : Task.listItems(root.find("vars_files"))) {
            expansion.reportFailures(entry, () -> {
                var scope = new TaskScope(expansion, play, root, host, Map.of());
                var names = Task.listItems(Optional.of(entry)).stream()
                        .map(scope::evaluateText)
                        .toList();
                var path = names.stream()
                        .flatMap(name -> files.find("vars", name, root, play).stream())
                        .findFirst()
                        .orElseGet(() -> files.locate("vars", names.getLast(), root, play));
                host.playVariables.putAll(files.readVariables(List.of(path)));
            });
        }
    }

    private void gatherFacts(Task task, HostState host) {
        host.hasFacts = true;
        expansion.reportFailures(
                task.own(),
                () -> host.factUser =
                        new TaskUser(new TaskScope(expansion, play, task, host, Map.of())).findOtherUser());
    }

    private void run(List<PlayNode> nodes, Map<HostState, Condition> active) {
        for (var node : active.isEmpty() ? List.<PlayNode>of() : nodes) {
            switch (node) {
                case PlayNode.Single(var task) -> expansion.reportFailures(task.own(), () -> runTask(task, active));
                case PlayNode.Block block -> runBlock(block, active);
                case PlayNode.RoleRun role -> runRole(role, active);
            }
        }
    }

    private void runRole(PlayNode.RoleRun node, Map<HostState, Condition> active) {
        run(node.dependencies(), active);
        run(node.tasks(), active);
        var identity = node.role().identity();
        active.forEach((host, condition) -> Condition.anyOf(host.executions.getOrDefault(identity, List.of()))
                .map(condition::and)
                .ifPresent(host.finishedRoles.computeIfAbsent(identity, _ -> new ArrayList<>())::add));
    }

    /** A failure that no block rescues rolls the run back, so {@code always} then has nothing left to do. */
    private void runBlock(PlayNode.Block block, Map<HostState, Condition> active) {
        int depth = block.rescue().isEmpty() ? 0 : 1;
        rescueDepth += depth;
        var failed = collectFailures(block.tasks(), active);
        rescueDepth -= depth;
        var unrescued = depth == 0 ? failed : collectFailures(block.rescue(), failed);
        run(block.always(), active);
        unrescued.forEach((host, condition) -> host.failures.add(condition));
    }

    private Map<HostState, Condition> collectFailures(List<PlayNode> nodes, Map<HostState, Condition> active) {
        var earlier = new HashMap<HostState, Integer>();
        active.keySet().forEach(host -> earlier.put(host, host.failures.size()));
        run(nodes, active);
        var failed = new LinkedHashMap<HostState, Condition>();
        for (var host : active.keySet()) {
            var added = host.failures.subList(earlier.getOrDefault(host, 0), host.failures.size());
            Condition.anyOf(added).ifPresent(condition -> failed.put(host, condition));
            added.clear();
        }
        return failed;
    }

    private boolean isSelectedByTags(Task task, TaskScope scope) {
        var tags = task.listInherited("tags").stream()
                .flatMap(value -> scope.evaluateNow(value).stream())
                .flatMap(value -> CommandModules.splitList(value).stream())
                .map(String::strip)
                .collect(Collectors.toSet());
        var wanted = expansion.tags;
        return isInHandler
                || tags.contains("always")
                || !Collections.disjoint(tags, wanted)
                || (wanted.contains("untagged") && tags.isEmpty())
                || (!tags.contains("never")
                        && (wanted.isEmpty()
                                || wanted.contains("all")
                                || (wanted.contains("tagged") && !tags.isEmpty())));
    }

    private void runTask(Task task, Map<HostState, Condition> reached) {
        var active = new LinkedHashMap<HostState, Condition>();
        // Ansible skips the tasks of a completed role one by one, so a role that it imports runs again.
        var once = task.findRole()
                .filter(role -> !role.allowsDuplicates() && !isInHandler)
                .map(Role::identity);
        reached.forEach((host, condition) -> host.requireActive(condition)
                .flatMap(holds -> HostState.exclude(
                        holds, once.map(host.finishedRoles::get).orElse(List.of())))
                .ifPresent(holds -> active.put(host, holds)));
        if (active.isEmpty()) {
            return;
        }
        var first = active.firstEntry().getKey();
        var scope = new TaskScope(expansion, play, task, first, Map.of());
        if (!isSelectedByTags(task, scope)) {
            return;
        }
        boolean runsOnce =
                scope.findFlag("run_once").orElse(false) && !task.getModule().startsWith("include_");
        if (runsOnce && active.size() > 1 && !active.firstEntry().getValue().isAlways()) {
            expansion.reportFailures(task.own(), () -> {
                throw Refusals.unsupported(
                        "`run_once` on a task that the first host may not reach",
                        "select the host with `when` instead");
            });
        }
        var runs = new LinkedHashMap<HostState, TaskRun>();
        active.forEach((host, condition) -> {
            if (!runsOnce || runs.isEmpty()) {
                var receivers = runsOnce ? active.keySet() : List.of(host);
                var run = new TaskRun(expansion, play, task, host, receivers, rescueDepth > 0);
                runs.put(host, run);
                expansion.reportFailures(task.own(), () -> {
                    run.run(condition);
                    run.notifications.forEach((topic, conditions) -> notifyHandlers(topic, conditions, host, task));
                });
            }
        });
        expansion.writer.flush(task.getCall().key());
        runMetaActions(task, runs);
        runInclusions(task, runs);
    }

    private void runMetaActions(Task task, Map<HostState, TaskRun> runs) {
        var flushing = new LinkedHashMap<HostState, Condition>();
        runs.forEach((host, run) -> run.metaActions.forEach((action, condition) -> {
            switch (action) {
                case "flush_handlers" -> flushing.put(host, condition);
                case "end_host" -> host.exits.add(condition);
                case "end_play" -> {
                    var firstHost = runs.keySet().iterator().next();
                    if (host.name().equals(firstHost.name())) {
                        play.hosts.stream()
                                .flatMap(name -> expansion.inventory.findHost(name).stream())
                                .forEach(
                                        other -> expansion.getState(other).exits.add(condition));
                    }
                }
                case "setup" -> gatherFacts(task, host);
                case "noop", "reset_connection", "clear_host_errors" -> {}
                default -> throw Refusals.unsupported("`meta: " + action + "`", "use `when` to skip tasks or hosts");
            }
        }));
        flushHandlers(flushing);
    }

    /** As in Ansible, hosts that include the same file with the same item run it together. */
    private void runInclusions(Task task, Map<HostState, TaskRun> runs) {
        var groups = new LinkedHashMap<List<Object>, Map<HostState, Condition>>();
        var samples = new HashMap<List<Object>, TaskRun.Inclusion>();
        runs.forEach((host, run) -> {
            var occurrences = new HashMap<List<Object>, Integer>();
            for (var inclusion : run.inclusions) {
                List<Object> content = List.of(inclusion.arguments(), inclusion.loopVariables());
                var key = List.of(content, occurrences.merge(content, 1, Integer::sum));
                samples.putIfAbsent(key, inclusion);
                groups.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(host, inclusion.condition());
            }
        });
        // All inclusions are read before the first runs, so their handlers and public variables already exist.
        var loaded = new LinkedHashMap<List<Object>, List<PlayNode>>();
        groups.forEach((key, hosts) -> expansion.reportFailures(task.getCall().key(), () -> {
            var inclusion = Objects.requireNonNull(samples.get(key));
            var arguments = new ModuleArguments(new HashMap<>(inclusion.arguments()), Set.of());
            // The keywords of a dynamic include apply only to the include itself. Its children get those under `apply`.
            var applied = Optional.ofNullable((YamlValue)
                            FreeForm.parse(task.getCall().value(), false).get("apply"))
                    .map(value -> Task.asMapping(value, "apply"))
                    .orElse(new Mapping(task.own().position(), List.of()));
            var parent = task.withParameters(Task.readVariables(task.find("vars")))
                    .withParameters(inclusion.loopVariables())
                    .withKeys(applied);
            if (hosts.values().stream().noneMatch(Condition::isAlways)
                    && ModuleArguments.parseBoolean(arguments.values().getOrDefault("public", false))
                            .orElse(false)) {
                expansion.report(
                        Branches.createUnknownValueError("the result of its condition to make variables public"),
                        task,
                        "");
            }
            loaded.put(
                    key,
                    task.getModule().equals("include_role")
                            ? List.of(reader.readIncludedRole(arguments, parent, false))
                            : reader.readTaskFile(arguments, task, parent));
        }));
        loaded.forEach((key, nodes) -> run(nodes, Objects.requireNonNull(groups.get(key))));
    }

    /** As in Ansible, a task notifies the handlers that exist at the next flush, and a handler those that exist now. */
    private void notifyHandlers(String topic, List<Condition> conditions, HostState host, Task notifier) {
        if (findHandlers(topic, host).isEmpty()) {
            throw Refusals.create(
                            "unknown-handler",
                            "no handler has the name or the topic \"" + topic + "\"",
                            "define the handler, or correct the name")
                    .at(notifier.findInherited("notify").orElseThrow().position());
        }
        host.topics.computeIfAbsent(topic, _ -> new ArrayList<>()).addAll(conditions);
        if (isInHandler) {
            resolveTopics(host);
        }
    }

    private void resolveTopics(HostState host) {
        host.topics.forEach((topic, conditions) -> findHandlers(topic, host)
                .forEach(handler -> host.notifications
                        .computeIfAbsent(handler, _ -> new ArrayList<>())
                        .addAll(conditions)));
        host.topics.clear();
    }

    private List<Task> findHandlers(String topic, HostState host) {
        Optional<Task> byName = Optional.empty();
        var byTopic = new LinkedHashMap<String, Task>();
        for (var handler : play.listHandlers()) {
            var scope = new TaskScope(expansion, play, handler, host, Map.of());
            var name = handler.find("name").flatMap(value -> tryEvaluate(scope, value));
            var role = handler.findRole().map(Role::name).orElse("");
            if (name.filter(text -> Stream.of("", role + " : ", role.replaceFirst(".*\\.", "") + " : ")
                            .anyMatch(prefix -> topic.equals(prefix + text)))
                    .isPresent()) {
                byName = Optional.of(handler);
            }
            if (handler.find("listen").stream()
                    .flatMap(YamlValue::streamScalars)
                    .anyMatch(each -> each.text().equals(topic))) {
                byTopic.put(name.orElse(handler.own().position().toString()), handler);
            }
        }
        return Stream.concat(byName.stream(), byTopic.values().stream()).toList();
    }

    private static Optional<String> tryEvaluate(TaskScope scope, YamlValue name) {
        try {
            return Optional.of(scope.evaluateText(name));
        } catch (JinjaException undefined) {
            // As in Ansible, such a handler can be notified only through its topics.
            return Optional.empty();
        }
    }

    private void flushHandlers(Map<HostState, Condition> active) {
        if (isInHandler) {
            return;
        }
        isInHandler = true;
        active.keySet().forEach(this::resolveTopics);
        for (var handler : play.listHandlers()) {
            var notified = new LinkedHashMap<HostState, Condition>();
            active.forEach((host, flushes) -> Condition.anyOf(host.notifications.getOrDefault(handler, List.of()))
                    .ifPresent(condition -> {
                        notified.put(host, flushes.and(condition));
                        host.notifications.put(
                                handler,
                                new ArrayList<>(flushes.negate().map(condition::and).stream()
                                        .toList()));
                    }));
            run(List.of(new PlayNode.Single(handler)), notified);
        }
        isInHandler = false;
    }
}
