package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepType;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.language.Step.FailurePolicy;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Parses runbook steps. Each step has exactly one step type, plus common keys such as {@code name}. */
record StepParser(
        Catalog catalog, StepParameterBinder binder, InputExpressionResolver resolver, Consumer<Problem> problems) {

    /**
     * Parses the keys that steps, blocks and includes have in common. Conditions, tags and lint suppressions are added
     * to the inherited settings. The other keys replace the inherited values.
     */
    StepSettings readSettings(YamlMappingReader keys, StepSettings inherited, int index) {
        var name = keys.readString("name").map(Scalar::text);
        var hasHosts = keys.has("hosts");
        var tags = new LinkedHashSet<>(inherited.tags());
        keys.find("tags").map(this::readTags).ifPresent(tags::addAll);

        return new StepSettings(
                        name.or(inherited::name),
                        hasHosts ? new HostsFieldParser(resolver, problems).read(keys) : inherited.hosts(),
                        hasHosts || inherited.declaresHosts(),
                        keys.has("delegate_to")
                                ? new HostsFieldParser(resolver, problems).readDelegateTo(keys)
                                : inherited.delegate(),
                        readConditions(keys, inherited.when(), index),
                        keys.find("timeout")
                                .flatMap(provided -> binder.bindValue(provided, ValueType.DURATION))
                                .map(Duration.class::cast)
                                .or(inherited::timeout),
                        keys.readBoolean("run_once").orElse(inherited.runOnce()),
                        tags,
                        keys.readEnum("on_failure", FailurePolicy.class).orElse(inherited.onFailure()),
                        inherited.suppressions(),
                        inherited.blocks())
                .withSuppressions(keys.readSuppressions());
    }

    /** Parses a step. If the step is invalid, reports all of its problems and returns empty. */
    Optional<Step> read(
            YamlMappingReader keys,
            StepSettings settings,
            InheritedEnvironment environment,
            Optional<String> id,
            int index) {
        var mapping = keys.mapping();
        var call = readStepInvocation(mapping, index);
        boolean ifPresent = keys.readBoolean("if_present").orElse(false);
        requireHosts(mapping, settings);
        if (call.isEmpty() || settings.hosts().isEmpty()) {
            return Optional.empty();
        }
        var type = call.get().type();
        if (settings.onFailure() == FailurePolicy.CONTINUE
                && !type.canContinueAfterFailure(call.get().resolveStaticParameters(resolver.values()))) {
            problems.accept(Problem.at(
                    call.get().position(),
                    "not-supported",
                    "on_failure: continue cannot be used for this " + type.name()
                            + " step, because the plan and the rollback assume that it succeeds",
                    "use `on_failure: rollback` or `on_failure: stop` for this step. Only some steps can"
                            + " continue, such as a command without `changes` and `restarts`"));
        }
        return Optional.of(
                settings.createStep(index, id, ifPresent, call.get().withEnvironment(environment), mapping.position()));
    }

    void requireHosts(Mapping step, StepSettings settings) {
        if (!settings.declaresHosts()) {
            problems.accept(Problem.at(
                    step.position(),
                    "no-hosts",
                    "neither the step nor the runbook specifies hosts",
                    "add a \"hosts\" key to the runbook"));
        }
    }

    private Optional<StepInvocation<?>> readStepInvocation(Mapping mapping, int index) {
        List<MappingEntry> types = new ArrayList<>();
        var sawUnknown = false;
        for (var entry : mapping.entries()) {
            if (catalog.find(entry.name()).isPresent()) {
                types.add(entry);
            } else if (entry.name().equals("serial")) {
                problems.accept(Problem.at(
                        entry.key().position(),
                        "unknown-field",
                        "\"serial\" applies to a block or an include, not to a single step",
                        "move the step into a block, and set \"serial\" on the block"));
            } else if (!RunbookKeywords.STEP_KEYS.contains(entry.name())
                    && !RunbookKeywords.PARAMETER_KEYS.contains(entry.name())) {
                sawUnknown = true;
                reportUnknownKey(entry);
            }
        }
        if (types.size() > 1) {
            problems.accept(Problem.at(
                    types.get(1).key().position(),
                    "multiple-step-types",
                    "a step must have exactly one step type, but this step has both \""
                            + types.get(0).name() + "\" and \"" + types.get(1).name() + "\"",
                    "move the second step type to a separate step"));
        } else if (types.isEmpty() && !sawUnknown) {
            problems.accept(Problem.at(
                    mapping.position(),
                    "no-step-type",
                    "the step does not specify a step type",
                    SpellingSuggester.buildHint("", catalog.names())));
        }
        return types.isEmpty()
                ? Optional.empty()
                : catalog.find(types.getFirst().name())
                        .flatMap(type -> binder.bindStepInvocation(
                                type,
                                parameters -> declareConditions(type, parameters),
                                ParameterKeywords.mergeIntoParameters(type, types.getFirst(), mapping, problems),
                                resolver.templates(),
                                index));
    }

    private StepConditions declareConditions(StepType<?> type, RawStepParameter parameters) {
        var conditions = type.declarePreAndPostconditions(parameters);
        for (var adjuster : catalog.extensions(ConditionAdjuster.class)) {
            conditions = adjuster.adjustConditions(type, parameters, conditions);
        }
        return conditions;
    }

    private void reportUnknownKey(MappingEntry entry) {
        List<String> known = new ArrayList<>(catalog.names());
        known.addAll(RunbookKeywords.STEP_KEYS);
        known.addAll(RunbookKeywords.PARAMETER_KEYS);
        known.addAll(RunbookKeywords.TASK_KEYS);
        known.addAll(List.of("block", "include", "meta"));
        var nearest = SpellingSuggester.findMostSimilarName(entry.name(), known);
        var keywordHint = AnsibleEquivalents.findTaskHint(entry.name());
        var moduleHint = AnsibleEquivalents.findModuleHint(entry.name(), known);
        var hint = keywordHint
                .or(() -> moduleHint)
                .or(() -> nearest.map(name -> "did you mean " + name + "?"))
                .orElse(SpellingSuggester.buildHint(entry.name(), catalog.names()));
        boolean isKeyword = keywordHint.isPresent()
                || (moduleHint.isEmpty()
                        && nearest.filter(name -> RunbookKeywords.STEP_KEYS.contains(name)
                                        || RunbookKeywords.PARAMETER_KEYS.contains(name)
                                        || RunbookKeywords.TASK_KEYS.contains(name))
                                .isPresent());
        var at = entry.key().position();
        problems.accept(
                isKeyword
                        ? Problem.at(at, "unknown-field", "unknown field \"" + entry.name() + "\" in a step", hint)
                        : Problem.at(at, "unknown-step", "unknown step type \"" + entry.name() + "\"", hint));
    }

    /** Adds the condition or the list of conditions under the {@code when} key to the inherited condition. */
    private Optional<StepWhenCondition> readConditions(
            YamlMappingReader keys, Optional<StepWhenCondition> inherited, int index) {
        var values = keys.find("when").map(when -> when instanceof Sequence list ? list.items() : List.of(when));
        var combined = inherited;
        for (var value : values.orElse(List.of())) {
            var condition = readCondition(value, index).orElse(new StepWhenCondition.LiteralCondition(false));
            combined = StepWhenCondition.combineWithAnd(combined, Optional.of(condition));
        }
        return combined;
    }

    private Optional<StepWhenCondition> readCondition(YamlValue value, int index) {

        if (value instanceof Scalar scalar && scalar.kind() == ScalarKind.BOOL) {
            return Optional.of(new StepWhenCondition.LiteralCondition(Boolean.TRUE.equals(scalar.toJavaValue())));
        }
        if (!(value instanceof Scalar scalar)) {
            problems.accept(Problem.at(
                    value.position(),
                    "wrong-type",
                    "\"when\" must be an expression, not " + value.describe(),
                    "put the condition in quotes if it contains a colon"));
            return Optional.empty();
        }
        return resolver.templates()
                .parseCondition(scalar, index)
                .filter(this::isBoolean)
                .map(expression -> new StepWhenCondition.ExpressionCondition(
                        expression, scalar.text().strip()));
    }

    private boolean isBoolean(Template condition) {
        var type = condition.type().toJinjaType();
        var problem = condition
                .findSecretUse()
                .map(ExpressionErrors::createSecretMisuseProblem)
                .or(() -> type == JinjaType.BOOLEAN || type == JinjaType.ANY
                        ? Optional.empty()
                        : Optional.of(ExpressionErrors.createNotBooleanProblem(
                                condition.position(),
                                "a condition must be a boolean, not "
                                        + condition.type().describe())));
        problem.ifPresent(problems);
        return problem.isEmpty();
    }

    private Set<String> readTags(YamlValue value) {
        Set<String> tags = new LinkedHashSet<>();
        switch (value) {
            case Scalar scalar -> List.of(scalar.text().split("[,\\s]+")).forEach(tags::add);
            case Sequence sequence ->
                binder.bindValue(sequence, ValueType.STRING_LIST)
                        .ifPresent(items -> ((List<?>) items).forEach(item -> tags.add(String.valueOf(item))));
            case Mapping mapping ->
                problems.accept(Problem.at(
                        mapping.position(),
                        "wrong-type",
                        "\"tags\" must be a list, not a mapping",
                        "use a list, for example [a, b]"));
        }
        return tags;
    }
}
