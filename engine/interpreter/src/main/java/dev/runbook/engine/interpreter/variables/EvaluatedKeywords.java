package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.module.TaskKeywords;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keywords of a task in one scope. Methods throw {@link JinjaException} and {@link MissingValueException}. */
public final class EvaluatedKeywords implements TaskKeywords {
    private final TaskScope scope;
    private final Task task;
    private final VariableSources sources;
    private Optional<InventoryHost> delegate = Optional.empty();
    private boolean hasEvaluatedDelegate;
    private @Nullable Map<String, SecretText> environment;

    EvaluatedKeywords(TaskScope scope) {
        this.scope = scope;
        task = scope.task();
        sources = scope.sources;
    }

    @Override
    public Map<String, SecretText> environment() {
        if (environment == null) {
            environment = Collections.unmodifiableMap(evaluateEnvironment());
        }
        return environment;
    }

    private Map<String, SecretText> evaluateEnvironment() {
        var all = new HashMap<String, SecretText>();
        var privacy = sources.privacy();
        if (task.source().isPresent()) {
            all.putAll(task.source()
                    .get()
                    .environment()
                    .evaluate(scope.toExpressionScope(), sources.files().environment(), privacy, scope::fail));
        }
        for (var written : task.listInherited("environment")) {
            var value = privacy.track(
                    () -> scope.with(Map.of()).evaluateNow(written).orElse(Map.of()));
            for (var part : value.get() instanceof List<?> list ? list : List.of(value.get())) {
                if (!(part instanceof Map<?, ?> variables)) {
                    throw Refusals.invalid(written, "environment must be a mapping");
                }
                variables.forEach((name, each) -> {
                    var text = each instanceof JinjaValue.Secret secret
                            ? secret.text()
                            : SecretText.of(Values.toText(each));
                    all.put(name.toString(), value.isPrivate() ? privacy.protect(text) : text);
                });
            }
        }
        CommandOptions.validate(all, List.of(0));
        return all;
    }

    @Override
    public Optional<Duration> timeout() {
        return findTimeout(Optional.empty());
    }

    /** Returns the time limit of the task, given the limit that its module would apply. */
    public Optional<Duration> findTimeout(Optional<Duration> ofModule) {
        var ofRunbook = task.source().flatMap(source -> source.step().timeout());
        if (ofRunbook.isPresent() && task.findInherited("timeout").isEmpty()) {
            return ofRunbook;
        }
        if (sources.typedSteps().find(task).isPresent()) {
            return scope.findKeyword("timeout")
                    .map(Values::toText)
                    .flatMap(Durations::parse)
                    .or(() -> findSeconds("timeout").filter(Duration::isPositive));
        }
        return findSeconds("timeout")
                .or(() -> ofModule)
                .or(() -> isDetached() ? Optional.empty() : async())
                .filter(Duration::isPositive);
    }

    @Override
    public Optional<Duration> async() {
        return findSeconds("async").filter(Duration::isPositive);
    }

    @Override
    public boolean isDetached() {
        return async().isPresent() && findNumber("poll").equals(Optional.of(0));
    }

    @Override
    public Optional<Boolean> checkMode() {
        return scope.findFlag("check_mode");
    }

    @Override
    public boolean showsDiff() {
        return scope.mayHaveFlag("diff", true);
    }

    @Override
    public boolean hasNoLog() {
        return scope.findFlag("no_log").orElse(false);
    }

    @Override
    public boolean registersResult() {
        return task.findRegister().isPresent();
    }

    @Override
    public boolean hasKeyword(String name) {
        return task.findInherited(name).isPresent();
    }

    @Override
    public boolean mayReportChange() {
        return task.findConstantCondition("changed_when").orElse(true);
    }

    @Override
    public boolean hasOwnVariable(String name) {
        return task.findOwnVariable(name).isPresent();
    }

    @Override
    public Optional<Object> findOwnVariable(String name) {
        return task.findOwnVariable(name).flatMap(scope::evaluateNow);
    }

    @Override
    public RuntimeException rejectOwnVariable(String name, String expectation) {
        return Refusals.invalid(task.findOwnVariable(name).orElseThrow(), expectation);
    }

    public boolean ignoresErrors() {
        return scope.findFlag("ignore_errors").orElse(false);
    }

    /** Returns the names and topics under {@code notify}. */
    public List<String> listTopics() {
        var value = scope.findKeyword("notify").orElse(List.of());
        var topics = new ArrayList<String>();
        for (var topic : value instanceof List<?> names ? names : List.of(value)) {
            topics.add(Values.toText(topic));
        }
        return topics;
    }

    /** Returns how many hosts may run the task at once, if there is a limit. */
    public Optional<Integer> findThrottle() {
        return findNumber("throttle").filter(limit -> limit > 0);
    }

    /**
     * Returns the host that executes the task in place of its own host. For {@code connection: local}, that is
     * localhost.
     */
    public Optional<InventoryHost> findDelegate() {
        if (!hasEvaluatedDelegate) {
            delegate = evaluateDelegate();
            hasEvaluatedDelegate = true;
        }
        return delegate;
    }

    private Optional<InventoryHost> evaluateDelegate() {
        var named = findNamedDelegate();
        if (!scope.findKeyword("connection").equals(Optional.of("local"))
                || hasOwnConnection(named.orElse(scope.host().host()))) {
            return named;
        }
        return sources.inventory()
                .current()
                .findHost("localhost")
                .filter(host -> !host.name().equals(scope.host().name())
                        && sources.inventory().checkConnection(host));
    }

    /** As in Ansible, the variable of a host overrides the keyword {@code connection}. */
    public static boolean hasOwnConnection(InventoryHost host) {
        return host.vars().containsKey("ansible_connection");
    }

    /** Returns the host that {@code delegate_to} names, unless that is the own host. Refuses an unknown host. */
    public Optional<InventoryHost> findNamedDelegate() {
        return findDelegateName()
                .filter(name -> !name.equals(scope.host().name()))
                .map(name -> findHostOrLocalhost(name)
                        .filter(sources.inventory()::checkConnection)
                        .orElseThrow(() -> Refusals.create(
                                "unknown-host",
                                "host " + name + " is not in the inventory",
                                "add the host to the inventory")));
    }

    Optional<String> findDelegateName() {
        int randomDraws = sources.seeds().countDraws();
        var named = scope.findKeyword("delegate_to");
        if (sources.seeds().countDraws() > randomDraws) {
            // The keyword is evaluated several times, and the plan must name the host.
            throw Refusals.unsupported(
                    "a random value without `seed` in `delegate_to`", "use `random(seed=inventory_hostname)`");
        }
        return named.map(Values::toText).filter(name -> !name.isEmpty());
    }

    /** Returns the host that {@code delegate_facts} selects, which may be the task's own host. */
    public Optional<InventoryHost> findFactOwner() {
        if (!scope.findFlag("delegate_facts").orElse(false)) {
            return Optional.empty();
        }
        return findDelegateName().flatMap(this::findHostOrLocalhost);
    }

    private Optional<InventoryHost> findHostOrLocalhost(String name) {
        var host = sources.inventory().current().findHost(name);
        if (host.isEmpty() && name.equals("127.0.0.1")) {
            return sources.inventory().current().findHost("localhost");
        }
        return host;
    }

    private Optional<Duration> findSeconds(String keyword) {
        return findNumber(keyword).map(Duration::ofSeconds);
    }

    public Optional<Integer> findNumber(String keyword) {
        return task.findInherited(keyword)
                .flatMap(value -> evaluateNumber(value, keyword))
                .map(number -> (int) Math.ceil(number));
    }

    public Optional<Duration> evaluateSeconds(YamlValue value, String keyword) {
        return evaluateNumber(value, keyword).map(seconds -> Duration.ofMillis(Math.round(seconds * 1000)));
    }

    private Optional<Double> evaluateNumber(YamlValue value, String keyword) {
        var text = scope.evaluateNow(value).map(Values::toText);
        if (text.isPresent() && !text.get().matches("\\d{1,6}(\\.\\d+)?")) {
            throw Refusals.invalid(value, keyword + " must be a number");
        }
        return text.map(Double::valueOf);
    }
}
