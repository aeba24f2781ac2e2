package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.interpreter.model.FreeForm;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Role;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.PlayControl;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.InventoryIndex;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.HostVariables;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The variables of one task on one host, in Ansible's order of precedence. Methods throw {@link JinjaException}. An
 * instance caches values, so it belongs to one evaluation.
 */
public final class TaskScope {
    /** The value of {@code omit}. It is random, so that data from a host cannot remove an argument. */
    private static final String OMIT = "__omit_" + UUID.randomUUID();

    /** Reading these variables must not gather facts, which can end a stage. */
    private static final Pattern NOT_A_FACT =
            Pattern.compile("ansible_(become\\w*|(ssh_)?host|port|user|connection|failed_task|failed_result)");

    /** Such a file overrides the variables of {@code add_host}. */
    private static final Pattern HOST_VARS_FILE = Pattern.compile("(^|/)host_vars/");

    private static final Pattern PARTIAL_RESULT =
            Pattern.compile("(?<![^\\s\"'{,])" + LazyMap.UNAVAILABLE_KEYS + "[\"']?[:=]");

    private static final Set<String> LOOKUP_FUNCTIONS = Set.of("lookup", "query", "q");

    /** Stands for an argument that a forecast does not know. Most modules accept an absolute path. */
    private static final String PLACEHOLDER = "/unknown";

    final VariableSources sources;
    private final Play play;
    private final PlayMembers members;
    private final Task task;
    private final HostData state;
    private final Map<String, Object> locals;

    /** The layers above the inventory, lowest first. */
    private final List<Map<String, Object>> upper = new ArrayList<>();

    private final List<Map<String, Object>> defaults = new ArrayList<>();
    private final HostVariables variables;
    private @Nullable EvaluatedKeywords keywords;
    private boolean usesPlaceholders;
    private boolean isEntryOfHostvars;
    private boolean isInDelegateKeyword;

    /**
     * The task for which a lookup may run a command or write a file, or empty if no lookup may do so. It differs from
     * {@link #task} in an entry of {@code hostvars}.
     */
    private Optional<Task> origin;

    TaskScope(
            VariableSources sources,
            Play play,
            PlayMembers members,
            Task task,
            HostData state,
            Map<String, Object> locals) {
        this.sources = sources;
        this.members = members;
        this.play = play;
        this.task = task;
        origin = Optional.of(task);
        this.state = state;
        this.locals = locals;

        variables = new HostVariables(sources.inventory().current(), state.host, this::find);
        if (!play.keys().entries().isEmpty()) {
            upper.add(play.variables());
            upper.add(state.playVariables);
        }
        if (!play.roles().isEmpty() || !task.roles().isEmpty()) {
            addLayersOfRoles();
        }
        for (var value : task.listInherited("vars")) {
            upper.add(Task.readVariables(Optional.of(value)));
        }
        upper.add(state.includedVariables);
        upper.add(state.variables);
        for (var role : task.roles()) {
            upper.add(role.parameters());
        }
        upper.add(task.parameters());
        // The variables of an include have the precedence of parameters, also in its own keywords.
        if (task.includes("tasks|role")) {
            upper.add(Task.readVariables(task.find("vars")));
        }
        if (task.includes("role")) {
            task.findRole().ifPresent(role -> upper.add(role.parameters()));
        }
        upper.addAll(List.of(sources.extraVariables(), locals));
    }

    private void addLayersOfRoles() {
        var exported = new ArrayList<Role>();
        for (var role : play.roles()) {
            exported.addAll(role.listWithDependencies());
        }
        var parents = task.roles().subList(0, Math.max(0, task.roles().size() - 1));
        var innermost = task.findRole();
        var own = innermost.map(Role::listWithDependencies).orElse(List.of());
        for (var roles : List.of(exported, own, parents)) {
            for (var role : roles) {
                defaults.add(role.defaults());
            }
        }
        for (var role : exported) {
            upper.add(role.variables());
        }
        for (var role : parents) {
            upper.add(role.entryVariables());
            upper.add(role.variables());
        }
        for (var role : own) {
            upper.add(role.variables());
        }
        if (innermost.isPresent()) {
            defaults.add(innermost.get().defaults());
            upper.add(innermost.get().entryVariables());
        }
    }

    public Play play() {
        return play;
    }

    public Task task() {
        return task;
    }

    Optional<Task> origin() {
        return origin;
    }

    PlayMembers members() {
        return members;
    }

    public HostData host() {
        return state;
    }

    /** Finds a file of the controller as the earlier tasks and items leave it. */
    Optional<Path> findFile(String subdirectory, String name) {
        return sources.files().find(subdirectory, name, task, play, state.name());
    }

    /** Like {@link #findFile}, but a missing file fails the task. */
    public Path locateFile(String subdirectory, String name) {
        return sources.files().locate(subdirectory, name, task, play, state.name());
    }

    public EvaluatedKeywords keywords() {
        if (keywords == null) {
            keywords = new EvaluatedKeywords(this);
        }
        return keywords;
    }

    public TaskScope with(Map<String, Object> added) {
        var all = new HashMap<>(locals);
        all.putAll(added);
        var scope = new TaskScope(sources, play, members, task, state, all);
        scope.usesPlaceholders = usesPlaceholders;
        scope.isInDelegateKeyword = isInDelegateKeyword;
        scope.origin = origin;
        return scope;
    }

    /** Returns a scope in which an unknown argument is a placeholder, and an unknown keyword is absent. */
    public TaskScope withPlaceholders() {
        var scope = with(Map.of());
        scope.usesPlaceholders = true;
        return scope;
    }

    /** Returns a scope in which the lookups {@code pipe} and {@code password} do not run, and have unknown values. */
    public TaskScope withoutRunTimeLookups() {
        var scope = with(Map.of());
        scope.origin = Optional.empty();
        return scope;
    }

    /** Returns the steps that decide a condition that only asks whether registered results have changed. */
    public Optional<Trigger> findChangeTest(YamlValue condition) {
        if (!(condition instanceof Scalar text) || text.isNull()) {
            return Optional.empty();
        }
        var names = sources.files().parseCondition(text).listResultsTestedForChange();
        var any = Trigger.NEVER;
        for (var name : names) {
            if (!(findWritten(upper, name).orElse(null) instanceof Variable variable)
                    || variable.change().isEmpty()) {
                return Optional.empty();
            }
            any = any.or(variable.change().get());
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(any);
    }

    /** Returns the value of a variable of the playbook or the inventory as it is written, without evaluating anything. */
    public Optional<YamlValue> findDefinition(String name) {
        return findWritten(upper, name)
                .or(() -> Optional.ofNullable(state.host.vars().get(name)))
                .or(() -> findWritten(defaults, name))
                .filter(YamlValue.class::isInstance)
                .map(YamlValue.class::cast);
    }

    public Object lookUp(String name) {
        return variables.lookUp(name);
    }

    /** Drops the cached values. The call of a module keeps its scope for the whole run. */
    public void clearCache() {
        variables.clearCache();
    }

    private Optional<Object> find(String name) {
        // As in Ansible, only the variables of a loop override those that describe the run.
        var value = locals.containsKey(name) ? Optional.empty() : findSpecial(name);
        if (value.isEmpty() && name.equals("groups") && task.source().isEmpty() && !locals.containsKey(name)) {
            return value;
        }
        if (value.isEmpty()) {
            value = findIn(upper, name);
        }
        if (value.isEmpty() && task.source().isPresent()) {
            value = task.source()
                    .get()
                    .names()
                    .findValue(name, toExpressionScope(), task.own().position());
        }
        if (value.isEmpty()) {
            value = findFact(name);
        }
        var declared = state.host.vars().get(name);
        if (value.isEmpty()
                && (declared == null
                        || !HOST_VARS_FILE.matcher(declared.position().file()).find())) {
            value = findIn(List.of(state.addedVariables), name);
        }
        if (value.isPresent()) {
            return value;
        }
        if (declared != null) {
            sources.inventory().requireVisible(name, declared);
            return value;
        }
        value = findIn(defaults, name);
        if (value.isPresent()) {
            variables.requireReadableFiles(name);
        }
        return value.isPresent() ? value : findFallback(name);
    }

    /** Returns the variables for an expression that the loader has checked. Such an expression has the runbook's names itself. */
    public ExpressionScope toExpressionScope() {
        return new ExpressionScope(
                state.host, sources.loaded().inputs(), Map.of(), sources.run().id(), name -> {
                    if (name.startsWith("steps.")) {
                        return sources.typedSteps().findOutput(name, state.name());
                    }
                    if (name.equals("omit")) {
                        return Optional.of(JinjaValue.None.NONE);
                    }
                    boolean isDeclared = task.source()
                            .flatMap(step -> step.names().findVariable(name))
                            .isPresent();
                    return isDeclared ? findIn(upper, name) : find(name);
                });
    }

    /** Throws the problem of an expression that the loader has checked. The report of the task names the host. */
    public void fail(Problem problem) {
        throw Refusals.create(problem.withSummary(
                problem.summary().replaceFirst("^on host " + Pattern.quote(state.name()) + "[:,] ", "")));
    }

    /** Returns {@code inputs}, {@code run} or {@code steps}. A playbook has only the outputs of its typed steps. */
    private Optional<Object> findNamespace(String name) {
        if (task.source().isEmpty() && !name.equals("steps")) {
            return Optional.empty();
        }
        return sources.typedSteps()
                .reader()
                .listNames(task.source())
                .findNamespace(name, toExpressionScope(), task.own().position());
    }

    private Optional<Object> findIn(List<Map<String, Object>> layers, String name) {
        var written = findWritten(layers, name);
        return written.isEmpty() ? written : Optional.of(read(written.get()));
    }

    private static Optional<Object> findWritten(List<Map<String, Object>> layers, String name) {
        for (int index = layers.size() - 1; index >= 0; index--) {
            var value = layers.get(index).get(name);
            if (value != null) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    private Object read(Object stored) {
        return stored instanceof Variable variable
                ? read(sources.privacy().read(variable.value().get()))
                : stored;
    }

    private Optional<Object> findFact(String name) {
        if (state.facts.isPresent() && name.matches("gather_subset|module_setup")) {
            throw JinjaException.unsupported("the fact " + name);
        }
        if (!name.startsWith("ansible_")) {
            return findIn(List.of(state.moduleFacts), name);
        }
        var fact = name.substring("ansible_".length());
        // The inventory's own settings need no facts.
        return state.facts.isPresent()
                        && !state.host.vars().containsKey(name)
                        && !NOT_A_FACT.matcher(name).matches()
                        && findFallback(name).isEmpty()
                ? findGatheredFact(fact)
                        .map(value -> markIncomplete(name, fact.equals("env") ? addEnvironment(value) : value))
                : Optional.empty();
    }

    private Object addEnvironment(Object gathered) {
        if (state.isEvaluatingFactEnvironment) {
            return JinjaValue.Undefined.ofVariable("ansible_env");
        }
        var all = new LinkedHashMap<Object, Object>((Map<?, ?>) gathered);
        state.isEvaluatingFactEnvironment = true;
        try {
            all.putAll(state.factEnvironment.get());
        } finally {
            state.isEvaluatingFactEnvironment = false;
        }
        return all;
    }

    /** Evaluates {@code environment} for fact gathering, which leaves out the variables that need the fact {@code env}. */
    public Map<Object, Object> evaluateEnvironmentWithoutFacts() {
        var scope = withoutRunTimeLookups();
        var all = new LinkedHashMap<Object, Object>();
        for (var written : task.listInherited("environment")) {
            for (var part :
                    Lookups.flatten(scope.evaluateDefinedParts(written).stream().toList(), 1)) {
                if (part instanceof Map<?, ?> entries) {
                    entries.forEach((name, value) ->
                            all.put(name, value instanceof JinjaValue.Secret ? value : Values.toText(value)));
                }
            }
        }
        return all;
    }

    private Optional<Object> findGatheredFact(String name) {
        if (state.factUser.isEmpty() || !name.matches("user_id|user_dir|env")) {
            var facts = state.facts.orElseThrow().get();
            if (!facts.containsKey(name)
                    && facts.containsKey("interfaces")
                    && InventoryIndex.INTERFACE.matcher(name).matches()) {
                return Optional.of(JinjaValue.Undefined.of("interface \"" + name + "\""));
            }
            return Optional.ofNullable(facts.get(name));
        }
        var user = state.factUser.get();
        var home = sources.reads().getHome(state.host, user);
        return Optional.of(name.equals("user_id") ? user : name.equals("user_dir") ? home : Map.of("HOME", home));
    }

    /** Ansible gathers more facts, so a missing key does not mean that a fact is undefined. */
    private static Object markIncomplete(String name, Object value) {
        return value instanceof Map<?, ?> map && !map.isEmpty()
                ? LazyMap.withSharedKeys(map.keySet(), key -> Objects.requireNonNull(map.get(key)), key -> {
                            if (map.containsKey("device")
                                    && key.toString().matches("ipv4|ipv4_secondaries|ipv6|macaddress")) {
                                return JinjaValue.Undefined.of("fact " + name + "." + key);
                            }
                            throw JinjaException.unsupported("the fact " + name + "." + key);
                        })
                        .withIncompleteKeys("the facts in " + name)
                : value;
    }

    private Object lookUpFact(Object key) {
        var name = key.toString();
        return findFact(name).or(() -> findFact("ansible_" + name)).orElseGet(() -> {
            if (state.facts.isPresent() && !name.matches("packages|services|getent_\\w+")) {
                throw JinjaException.unsupported("the fact " + name);
            }
            return JinjaValue.Undefined.of("fact \"" + name + "\"");
        });
    }

    private Optional<Object> findSpecial(String name) {
        var role = task.findRole();
        Object value = switch (name) {
            case "omit" -> OMIT;
            case "ansible_facts" ->
                new LazyMap(
                                state.facts.isPresent() ? List.of("system") : state.moduleFacts.keySet(),
                                this::lookUpFact,
                                this::lookUpFact)
                        .withIncompleteKeys("the facts");
            case "vars" -> view(this);
            case "groups" -> sources.inventory().findUncertainGroups().orElse(null);
            case "group_names" ->
                sources.inventory()
                        .findDoubt(state.name())
                        .map(subject -> read(Variable.unknown(subject, false)))
                        .orElse(null);
            case "hostvars" -> viewHosts();
            case "ansible_delegated_vars" ->
                orUndefined(name, findDelegateName().map(this::viewDelegate));
            case "ansible_check_mode", "ansible_diff_mode" -> false;
            case "ansible_verbosity" -> 0L;
            case "ansible_version" ->
                Map.of("full", "2.20.3", "string", "2.20.3", "major", 2L, "minor", 20L, "revision", 3L);
            case "ansible_run_tags" ->
                sources.loaded().options().tags().isEmpty()
                        ? List.of("all")
                        : List.copyOf(new TreeSet<>(sources.loaded().options().tags()));
            case "ansible_skip_tags" ->
                List.copyOf(new TreeSet<>(sources.loaded().options().skippedTags()));
            case "ansible_play_hosts_all" -> members.listAll();
            case "ansible_play_hosts" -> members.listRemaining();
            case "ansible_play_batch", "play_hosts" -> members.listRemainingInBatch();
            case "ansible_play_name" ->
                Task.find(play.keys(), "name")
                        .or(() -> Task.find(play.keys(), "hosts"))
                        .orElse(null);
            case "playbook_dir" -> play.directory().toString();
            case "role_names", "ansible_play_role_names" ->
                Stream.concat(play.privateRoles().stream(), play.roles().stream())
                        .map(Role::name)
                        .toList();
            case "ansible_dependent_role_names" ->
                listRoleNames(each ->
                        each.dependencies().stream().flatMap(dependency -> dependency.listWithDependencies().stream()));
            case "ansible_role_names" -> listRoleNames(each -> each.listWithDependencies().stream());
            case "role_path" -> role.map(each -> each.directory().toString()).orElse(null);
            case "role_name" -> role.map(Role::nameWithoutCollection).orElse(null);
            case "ansible_role_name" -> role.map(Role::name).orElse(null);
            case "ansible_collection_name" ->
                role.isEmpty()
                        ? null
                        : role.get().findCollection().map(Object.class::cast).orElse(JinjaValue.None.NONE);
            case "ansible_parent_role_names", "ansible_parent_role_paths" ->
                task.roles().size() < 2
                        ? null
                        : task.roles().reversed().stream()
                                .skip(1)
                                .map(each -> name.endsWith("names")
                                        ? each.name()
                                        : each.directory().toString())
                                .toList();
            default -> null;
        };
        return Optional.ofNullable(value);
    }

    private List<String> listRoleNames(Function<Role, Stream<Role>> selection) {
        return Stream.concat(play.privateRoles().stream(), play.roles().stream())
                .flatMap(selection)
                .map(Role::name)
                .distinct()
                .toList();
    }

    /** Returns the values that apply unless the user has defined the name. */
    private Optional<Object> findFallback(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "inputs", "run", "steps" -> findNamespace(name).orElse(null);
                    case ControllerReads.VARIABLE -> new ControllerReads(this, Optional.empty());
                    case "lookup", "query", "q" ->
                        new Lookups(this, /* isLoop= */ false).createFunction(!name.equals("lookup"));
                    case "ansible_failed_task",
                            "ansible_failed_result",
                            "role_path",
                            "role_name",
                            "ansible_role_name",
                            "ansible_collection_name",
                            "ansible_parent_role_names",
                            "ansible_parent_role_paths",
                            "ansible_loop",
                            "ansible_loop_var",
                            "ansible_index_var" -> JinjaValue.Undefined.ofVariable(name);
                    case "ansible_managed" -> sources.files().getManagedComment();
                    case "ansible_host", "ansible_ssh_host", "ansible_port", "ansible_user", "ansible_connection" ->
                        findConnectionSetting(name).orElse(null);
                    default -> isUndefinedInAnsible(name) ? JinjaValue.Undefined.ofVariable(name) : null;
                });
    }

    /**
     * Returns a setting that the inventory does not give the host. Ansible supplies it only to a task, and takes it from the
     * connection of that task, which may be that of a delegate.
     */
    private Optional<Object> findConnectionSetting(String name) {
        if (name.equals("ansible_connection") && state.host.isImplicitLocalhost()) {
            return Optional.of("local");
        }
        if (isEntryOfHostvars) {
            return Optional.of(JinjaValue.Undefined.ofVariable(name));
        }
        var target = findDelegateName().orElse(state.name());
        var host = target.equals(state.name())
                ? Optional.of(state.host)
                : sources.inventory().current().findHost(target);
        var setting = name.replace("_ssh", "");
        if (host.filter(found -> found.vars().containsKey(setting)).isPresent()
                && LazyMap.lookUp(viewHosts(), target) instanceof Map<?, ?> settings) {
            return Optional.of(LazyMap.lookUp(settings, setting));
        }
        return switch (setting) {
            case "ansible_host" -> Optional.of(target);
            case "ansible_user" -> sources.files().findSetting("remote_user").map(Object.class::cast);
            case "ansible_connection" ->
                Optional.of(host.filter(InventoryHost::isImplicitLocalhost).isPresent() ? "local" : "ssh");
            default -> Optional.empty();
        };
    }

    private Optional<String> findDelegateName() {
        if (isInDelegateKeyword
                || task.source().isPresent()
                || task.findInherited("delegate_to").isEmpty()) {
            return Optional.empty();
        }
        var scope = with(Map.of());
        scope.isInDelegateKeyword = true;
        try {
            return scope.keywords().findDelegateName();
        } catch (JinjaException e) {
            // The list of a loop is evaluated before the item that names the delegate.
            if (e.kind() == JinjaException.Kind.UNDEFINED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns whether Ansible, which may define the name in other runs, is known not to define it in this one. */
    private boolean isUndefinedInAnsible(String name) {
        if (!name.startsWith("ansible_") || state.host.vars().containsKey(InventoryHost.UNREADABLE_FILE)) {
            return false;
        }
        return switch (name) {
            case "ansible_limit" -> sources.loaded().limit().isEmpty();
            case "ansible_remote_tmp" -> true;
            default ->
                state.facts.isEmpty()
                        && (state.awaitsFacts
                                || Task.find(play.keys(), "gather_facts").isPresent())
                        && InventoryIndex.FACT.matcher(name).matches()
                        && !sources.files().cachesFacts();
        };
    }

    private static Object orUndefined(String name, Optional<?> value) {
        return value.map(Object.class::cast).orElseGet(() -> JinjaValue.Undefined.ofVariable(name));
    }

    private static Object view(TaskScope scope) {
        Function<Object, Object> values = key -> {
            var name = key.toString();
            // The lookup functions belong to templates, and are not variables of a host.
            return LOOKUP_FUNCTIONS.contains(name) && !scope.listVariableNames().contains(name)
                    ? JinjaValue.Undefined.ofVariable(name)
                    : scope.lookUp(name);
        };
        return LazyMap.withSharedKeys(Set.of("inventory_hostname"), values)
                .withIncompleteKeys("the variables of a host");
    }

    /** Returns the variables that the task would have on its delegate, by the name of that host. */
    private Object viewDelegate(String name) {
        var inventory = sources.inventory();
        var host = inventory
                .current()
                .findHost(name)
                .orElseThrow(
                        () -> JinjaException.unsupported("ansible_delegated_vars for a host outside the inventory"));
        var scope = new TaskScope(
                sources, play, members, task, inventory.getData(host), Map.of("inventory_hostname", state.name()));
        scope.origin = origin;
        return Map.of(name, view(scope));
    }

    /** Returns {@code hostvars}, whose entries have neither the variables of the play nor those of its roles. */
    private LazyMap viewHosts() {
        var empty = Mapping.empty(play.keys().position());
        var outside = new Play(empty, play.directory());
        var root = Task.ofPlay(empty);
        var inventory = sources.inventory();
        return LazyMap.withSharedKeys(
                inventory.current().hostNames(),
                name -> orUndefined(
                        name.toString(),
                        inventory.current().findHost(name.toString()).map(host -> {
                            var scope =
                                    new TaskScope(sources, outside, members, root, inventory.getData(host), Map.of());
                            scope.origin = origin;
                            // A runbook has the address of every host.
                            scope.isEntryOfHostvars = task.source().isEmpty()
                                    && (isEntryOfHostvars
                                            || !play.keys().entries().isEmpty());
                            return view(scope);
                        })));
    }

    /** Returns the variables whose names start with {@code ansible_}, and whose values come from the playbook. */
    public Set<String> listOwnSettings() {
        var names = new TreeSet<String>();
        addSettings(defaults, names);
        names.removeIf(state.host.vars()::containsKey);
        addSettings(List.of(state.addedVariables), names);
        addSettings(upper, names);
        return names;
    }

    private static void addSettings(List<? extends Map<String, ?>> layers, Set<String> names) {
        for (var layer : layers) {
            for (var name : layer.keySet()) {
                if (name.startsWith("ansible_")) {
                    names.add(name);
                }
            }
        }
    }

    public boolean isRegisteredResult(String name) {
        return findWritten(upper, name).orElse(null) instanceof Variable variable
                && variable.change().isPresent();
    }

    /** Returns whether a variable comes from the inventory or from YAML, as opposed to a result, a fact or the interpreter. */
    public boolean isDefinedInFile(String name) {
        return findWritten(upper, name)
                .map(YamlValue.class::isInstance)
                .orElseGet(() -> listVariableNames().contains(name));
    }

    public List<String> listVariableNames() {
        return Stream.concat(
                        state.host.vars().keySet().stream(),
                        Stream.concat(defaults.stream(), upper.stream()).flatMap(layer -> layer.keySet().stream()))
                .distinct()
                .toList();
    }

    /** Evaluates a value completely, and removes its parts that are {@code omit}.  */
    public Object evaluate(YamlValue value) {
        try {
            return removeOmitted(Values.requireComplete(variables.evaluate(value)));
        } catch (JinjaException e) {
            throw e.at(value.position());
        }
    }

    /** Like {@link #evaluate}, but leaves out the undefined parts. Returns empty if the whole value is undefined. */
    Optional<Object> evaluateDefinedParts(YamlValue value) {
        try {
            return removeUndefined(variables.evaluate(value))
                    .map(Values::requireComplete)
                    .map(TaskScope::removeOmitted);
        } catch (JinjaException e) {
            throw e.at(value.position());
        }
    }

    private static Optional<Object> removeUndefined(Object value) {
        return switch (value) {
            case JinjaValue.Undefined _ -> Optional.empty();
            case List<?> items ->
                Optional.of(items.stream()
                        .flatMap(item -> removeUndefined(item).stream())
                        .toList());
            case Map<?, ?> map -> {
                var kept = new LinkedHashMap<Object, Object>();
                map.forEach((key, item) -> removeUndefined(item).ifPresent(defined -> kept.put(key, defined)));
                yield Optional.of(kept);
            }
            default -> Optional.of(value);
        };
    }

    private static Object removeOmitted(Object value) {
        return switch (value) {
            case List<?> items ->
                items.stream()
                        .filter(item -> !OMIT.equals(item))
                        .map(TaskScope::removeOmitted)
                        .toList();
            case Map<?, ?> map -> {
                var kept = new LinkedHashMap<Object, Object>(map);
                kept.values().removeIf(OMIT::equals);
                kept.replaceAll((_, item) -> removeOmitted(item));
                yield kept;
            }
            case String text when !text.equals(OMIT) && text.contains(OMIT) -> text.replace(OMIT, "<<Omit>>");
            default -> value;
        };
    }

    /** Returns whether a value is null, {@code omit} or blank. A template that renders nothing yields null. */
    public static boolean isEmpty(Object value) {
        return value == JinjaValue.None.NONE || OMIT.equals(value) || (value instanceof String text && text.isBlank());
    }

    /** Evaluates a value. Returns empty for {@code omit} and for null. */
    public Optional<Object> evaluateNow(YamlValue value) {
        try {
            return Optional.of(evaluate(value))
                    .filter(result -> !OMIT.equals(result) && result != JinjaValue.None.NONE);
        } catch (MissingValueException e) {
            if (!usesPlaceholders) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public String evaluateText(YamlValue value) {
        return evaluateNow(value).map(Values::toText).orElse("");
    }

    /** Evaluates a keyword. As in Ansible, {@code omit} leaves the value of the enclosing block or play in place. */
    public Optional<Object> findKeyword(String key) {
        for (var written : task.listInherited(key).reversed()) {
            try {
                var value = evaluate(written);
                if (!OMIT.equals(value)) {
                    return Optional.of(value).filter(result -> result != JinjaValue.None.NONE);
                }
            } catch (MissingValueException e) {
                if (!usesPlaceholders) {
                    throw e;
                }
                break;
            }
        }
        return Optional.empty();
    }

    public Optional<Boolean> findFlag(String key) {
        return findKeyword(key)
                .map(value -> toFlag(value, task.findInherited(key).orElseThrow(), key));
    }

    static boolean toFlag(Object value, YamlValue written, String key) {
        return ModuleArguments.parseBoolean(value)
                .orElseThrow(() -> Refusals.invalid(written, key + " must be true or false"));
    }

    /** Evaluates {@code no_log} and {@code diff}. A value that is invalid or not yet known hides what the keyword can hide. */
    public Concealment findConcealment() {
        if (mayHide("no_log", true)) {
            return Concealment.ALL_VALUES;
        }
        return mayHide("diff", false) ? Concealment.FILE_CONTENT : Concealment.NONE;
    }

    private boolean mayHide(String keyword, boolean value) {
        try {
            return mayHaveFlag(keyword, value);
        } catch (JinjaException invalid) {
            return true;
        }
    }

    /** Returns whether a keyword has the given value, or has a value that a forecast does not know. */
    public boolean mayHaveFlag(String key, boolean value) {
        if (task.findInherited(key).isEmpty()) {
            return false;
        }
        try {
            return sources.stages().evaluate(task, () -> findFlag(key)).orElse(!value) == value;
        } catch (MissingValueException e) {
            return true;
        }
    }

    /** Returns whether all conditions hold. Each is a condition or a list of conditions. */
    public boolean holds(List<YamlValue> conditions) {
        for (var value : conditions) {
            for (var condition : Task.listItems(Optional.of(value))) {
                if (!holds(condition)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean holds(YamlValue condition) {
        if (!(condition instanceof Scalar scalar)) {
            throw Refusals.invalid(condition, "a condition must be a string");
        }
        if (scalar.isNull()) {
            return true;
        }
        if (scalar.tag().filter(tag -> tag.endsWith("unsafe")).isPresent()) {
            throw JinjaException.invalid("a text with the tag !unsafe is never evaluated, so it cannot be a condition")
                    .at(scalar.position());
        }
        var checked = task.findRunbookCondition(scalar);
        if (checked.isPresent()) {
            var result = checked.get().evaluate(toExpressionScope());
            if (result instanceof ParameterBindingResult.BindFailure<Boolean>(var causes)) {
                fail(causes.getFirst());
            }
            return result.equals(new ParameterBindingResult.BoundValue<>(true));
        }
        var value = sources.files().parseCondition(scalar).evaluate(this::lookUp);
        return scalar.text().startsWith("{{") ? holdsTemplateResult(value, scalar) : toBoolean(value, scalar);
    }

    /** Evaluates a condition that is either YAML or the result of a template. */
    public boolean holdsComputed(Object condition) {
        if (condition instanceof YamlValue written) {
            return holds(List.of(written));
        }
        return holdsTemplateResult(condition, task.getCall().value());
    }

    /** As in Ansible, a template may select an expression that the author has written. Text from a host is never evaluated. */
    private boolean holdsTemplateResult(Object value, YamlValue condition) {
        if (!(value instanceof String text)) {
            return toBoolean(value, condition);
        }
        // Ansible also trusts the inventory, so the playbook cannot handle this error.
        var source = sources.files()
                .findSourceOfText(text)
                .orElseThrow(() -> Refusals.create(describeNotBoolean(condition)));
        return toBoolean(sources.files().parseCondition(source).evaluate(this::lookUp), condition);
    }

    private boolean toBoolean(Object value, YamlValue condition) {
        // Before ansible-core 2.19, a condition could have a value of any type.
        if (value instanceof Boolean || sources.files().isEnabled("allow_broken_conditionals")) {
            return Values.isTrue(value);
        }
        throw JinjaException.of(JinjaException.Kind.INVALID, describeNotBoolean(condition))
                .at(condition.position());
    }

    private static Problem describeNotBoolean(YamlValue condition) {
        return ExpressionErrors.createNotBooleanProblem(
                condition.position(), "the condition does not evaluate to true or false");
    }

    /** Returns the arguments of the task's module as YAML, or as values if a template has supplied all of them. */
    public Map<String, Object> readArguments() {
        var form = sources.modules().getSyntax(task).text();
        var arguments = new LinkedHashMap<String, Object>();
        task.find("args").ifPresent(value -> arguments.putAll(evaluateMapping(value, "args")));
        arguments.putAll(FreeForm.parse(task.getCall().value(), form == ModuleSyntax.Text.COMMAND_LINE));
        if (arguments.get(ModuleSyntax.FREE_FORM) instanceof YamlValue.Scalar text
                && text.isTemplate()
                && form == ModuleSyntax.Text.ARGUMENTS
                && evaluate(text) instanceof Map<?, ?> map) {
            // One expression supplies the arguments. It overrides only another expression under `args`.
            arguments.remove(ModuleSyntax.FREE_FORM);
            boolean hasWrittenArgs = task.find("args").orElse(null) instanceof Mapping;
            map.forEach((name, argument) -> arguments.merge(
                    name.toString(),
                    argument,
                    (old, _) -> hasWrittenArgs || old instanceof YamlValue ? old : argument));
        }
        readModuleDefaults().forEach(arguments::putIfAbsent);
        return arguments;
    }

    private Map<String, Object> evaluateMapping(YamlValue value, String noun) {
        if (!(evaluate(value) instanceof Map<?, ?> map)) {
            throw Refusals.invalid(value, noun + " must be a mapping");
        }
        var entries = new LinkedHashMap<String, Object>();
        map.forEach((name, entry) -> entries.put(name.toString(), entry));
        return entries;
    }

    /** Returns the innermost entry of {@code module_defaults} for the task's module, which replaces the outer ones. */
    private Map<String, Object> readModuleDefaults() {
        var module = task.getModule();
        Map<String, Object> found = Map.of();
        for (var written : task.listInherited("module_defaults")) {
            for (var part : Task.listItems(Optional.of(written))) {
                for (var entry : Task.asMapping(part, "module_defaults").entries()) {
                    if (entry.name().startsWith("group/")) {
                        throw Refusals.unsupported(
                                        "a group of modules in module_defaults", "list the defaults under each module")
                                .at(entry.key().position());
                    }
                    var name = entry.name().replaceFirst(".*\\.", "");
                    if (name.equals(module)) {
                        found = entry.value() instanceof Scalar text && text.isTemplate()
                                ? evaluateMapping(text, "the defaults of a module")
                                : Task.readVariables(Optional.of(entry.value()));
                    } else if (sources.modules()
                            .find(task)
                            .filter(it -> it.listDelegates(module).contains(name))
                            .isPresent()) {
                        // Ansible applies the defaults of the module that it selects for the host.
                        throw Refusals.unsupported(
                                        "applying the module_defaults of " + name + " to " + module,
                                        "list the defaults under " + module)
                                .at(entry.key().position());
                    }
                }
            }
        }
        return found;
    }

    /** Evaluates one argument. Returns empty for {@code omit}. */
    public Optional<Object> evaluateArgument(Object argument) {
        try {
            return Optional.of(argument instanceof YamlValue value ? evaluate(value) : argument)
                    .filter(value -> !OMIT.equals(value));
        } catch (MissingValueException e) {
            if (!usesPlaceholders) {
                throw e;
            }
            return Optional.of(PLACEHOLDER);
        }
    }

    /** Evaluates the arguments of the task's module, except for {@code apply}. Null counts as a missing argument. */
    public ModuleArguments evaluateArguments() {
        var values = new LinkedHashMap<String, Object>();
        for (var argument : readArguments().entrySet()) {
            if (argument.getKey().equals("apply")) {
                continue;
            }
            var value = evaluateArgument(argument.getValue()).orElse(JinjaValue.None.NONE);
            if (value != JinjaValue.None.NONE) {
                values.put(argument.getKey(), value);
            }
        }
        if (task.findControl().filter(PlayControl::isInclude).isEmpty()) {
            requireNoPartialResult(values);
        }
        return new ModuleArguments(values, new HashSet<>(state.moduleFlags));
    }

    /** Refuses a value that contains the whole result of a task, if that lacks some of Ansible's fields. */
    public static <T> T requireNoPartialResult(T value) {
        var text = String.valueOf(value);
        if (text.contains(LazyMap.UNAVAILABLE_KEYS)
                && PARTIAL_RESULT.matcher(text).find()) {
            throw Refusals.unsupported("using the whole result of a task", "select the fields that you need");
        }
        return value;
    }
}
