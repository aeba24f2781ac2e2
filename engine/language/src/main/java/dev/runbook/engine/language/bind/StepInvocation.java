package dev.runbook.engine.language.bind;

import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A step type and its parameters, which have been validated as far as possible without a host. */
public final class StepInvocation<P extends Record> {
    private final StepType<P> type;
    private final Function<RawStepParameter, StepConditions> conditions;
    private final ParameterValue parameters;
    private final MappingEntry entry;
    private final InvocationEnvironment environment;

    /** The converted form of parameters that are already evaluated. It depends on no input, and each rule asks for it. */
    private volatile @Nullable RawStepParameter convertedHostParameters;

    StepInvocation(
            StepType<P> type,
            Function<RawStepParameter, StepConditions> conditions,
            ParameterValue parameters,
            MappingEntry entry,
            InvocationEnvironment environment) {
        this.type = type;
        this.conditions = conditions;
        this.parameters = parameters;
        this.entry = entry;
        this.environment = environment;
    }

    /** Creates an invocation whose parameters have been evaluated for each host. {@code key} gives its position. */
    public static <P extends Record> StepInvocation<P> ofValues(
            StepType<P> type, Map<String, ? extends Record> parameters, Scalar key) {
        var root = Path.of("").toAbsolutePath();
        return new StepInvocation<>(
                type,
                type::declarePreAndPostconditions,
                new ParameterValue.HostParameters(parameters),
                new MappingEntry(key, key),
                new InvocationEnvironment(root, root, ""));
    }

    public StepType<P> type() {
        return type;
    }

    /** Returns this invocation with the inherited variables added, if its step type accepts environment variables. */
    public StepInvocation<P> withEnvironment(InheritedEnvironment inherited) {
        var shape = ParameterSchemaFactory.ofRecord(type.parameters());
        int index = shape.fields().stream()
                .map(ParameterSchema.ParameterField::name)
                .toList()
                .indexOf(InheritedEnvironment.KEY);
        if (index < 0 || inherited.isEmpty()) {
            return this;
        }
        var components = new ArrayList<>(StaticParameterConverter.extractRecordComponents(parameters));
        components.set(index, inherited.with(components.get(index)).toParameter());
        return new StepInvocation<>(
                type,
                conditions,
                new ParameterValue.RecordParameter(shape, components, position()),
                entry,
                environment);
    }

    /** Returns the source position of the YAML key that names the step type, for error messages. */
    public SourcePosition position() {
        return entry.key().position();
    }

    /**
     * Returns the source position of a step parameter. If the parameter is absent, returns the position of its nearest
     * parent or of the step.
     */
    public SourcePosition position(List<String> field) {
        var value = entry.value();
        var position = position();
        for (var name : field) {
            var child = findYamlChild(value, name);
            if (child.isEmpty()) {
                return position;
            }
            value = child.get();
            position = value.position();
        }
        return position;
    }

    private static Optional<YamlValue> findYamlChild(YamlValue value, String name) {
        return switch (value) {
            case Mapping mapping -> mapping.findMappingEntry(name).map(MappingEntry::value);
            case Sequence sequence ->
                name.matches("\\d{1,6}")
                                && Integer.parseInt(name) < sequence.items().size()
                        ? Optional.of(sequence.items().get(Integer.parseInt(name)))
                        : Optional.empty();
            case Scalar scalar -> Optional.empty();
        };
    }

    /** Returns the step parameters, evaluated as far as possible before host facts are gathered. */
    public RawStepParameter resolveStaticParameters(Map<String, Object> inputs) {
        var converter = new StaticParameterConverter(inputs);
        if (!(parameters instanceof ParameterValue.HostParameters)) {
            return converter.convertFields(ParameterSchemaFactory.ofRecord(type.parameters()), parameters);
        }
        var converted = convertedHostParameters;
        if (converted == null) {
            converted = converter.convert(parameters);
            convertedHostParameters = converted;
        }
        return converted;
    }

    /** Returns the step's preconditions and effects, as far as they are known before facts are gathered. */
    public StepConditions resolvePreconditionsAndEffects(Map<String, Object> inputs) {
        return conditions.apply(resolveStaticParameters(inputs));
    }

    public Set<Class<? extends PluginFacts>> requiredFacts(Map<String, Object> inputs) {
        return type.requiredFacts(resolveStaticParameters(inputs));
    }

    /** Returns whether the step can run on the reachable hosts while other hosts are unreachable. */
    public boolean toleratesUnreachableHosts(Map<String, Object> inputs) {
        return type.toleratesUnreachableHosts(resolveStaticParameters(inputs));
    }

    /** Returns the qualified names of the variables that the step's expressions refer to. */
    public Set<String> references() {
        return parameters.references();
    }

    /** Returns an error that the parameters have whatever text their expressions yield. */
    public Optional<Problem> findErrorInConstants() {
        var problems = new ArrayList<Problem>();
        var evaluator = new ParameterEvaluator(ExpressionScope.ofInputs(Map.of()), environment, problems::add);
        var _ = PlaceholderParameters.replaceExpressions(parameters).flatMap(evaluator::bind);
        return problems.stream().findFirst();
    }

    /** Evaluates the step's parameters for one host. */
    public ParameterBindingResult<P> bindParameters(ExpressionScope scope) {
        var problems = new ArrayList<Problem>();
        return new ParameterEvaluator(scope, environment, problems::add)
                .bind(parameters)
                .<ParameterBindingResult<P>>map(value -> new ParameterBindingResult.BoundValue<>(
                        type.parameters().cast(value)))
                .orElseGet(() -> new ParameterBindingResult.BindFailure<>(problems));
    }

    /**
     * Evaluates the parameters for the interpreter, and leaves those that use planned outputs to the planner. Returns a
     * value for {@link #withHostParameters}, or empty after reporting an error.
     *
     * @param capture returns the current values of the task variables among the given references
     */
    public Optional<Record> bindTask(
            ExpressionScope scope,
            PrivateValues privateValues,
            Function<Set<String>, Map<String, Object>> capture,
            Consumer<Problem> problems) {
        var evaluator = new ParameterEvaluator(scope, environment, Optional.of(privateValues), problems);
        if (!(parameters instanceof ParameterValue.RecordParameter all)
                || !ExpressionScope.containsOutput(references())) {
            return evaluator.bind(parameters).map(Record.class::cast);
        }
        var components = new ArrayList<ParameterValue>();
        for (var component : all.components()) {
            if (ExpressionScope.containsOutput(component.references())) {
                components.add(component);
            } else {
                evaluator
                        .bind(component)
                        .map(ParameterValue.ConstantParameter::new)
                        .ifPresent(components::add);
            }
        }
        if (components.size() < all.components().size()) {
            return Optional.empty();
        }
        var rest = new ParameterValue.RecordParameter(all.shape(), components, all.position());
        return Optional.of(new ParameterValue.UnfinishedParameters(rest, capture.apply(rest.references())));
    }

    /** Returns the parameters that the interpreter has evaluated for a host. */
    public Optional<Record> findParametersOf(String host) {
        return parameters instanceof ParameterValue.HostParameters(var records)
                ? Optional.ofNullable(records.get(host))
                : Optional.empty();
    }

    /** Returns this invocation with the result of {@link #bindTask} for each host. */
    public StepInvocation<P> withHostParameters(Map<String, Record> bound) {
        return new StepInvocation<>(type, conditions, new ParameterValue.HostParameters(bound), entry, environment);
    }

    @Override
    public String toString() {
        return type.name() + " at " + position();
    }
}
