package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.VariableDeclarations.Declaration;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Provides the inputs of an included runbook file. An input takes its value from the {@code with} key if set. Otherwise
 * it uses the including file's input of the same name, or else its own default.
 *
 * @param reference the value of the {@code include} key
 * @param caller the names that are visible at the include
 * @param step the index of the first included step
 */
record IncludeArguments(
        Scalar reference,
        NameScope caller,
        InputExpressionResolver resolver,
        StepParameterBinder binder,
        int step,
        Consumer<Problem> problems) {

    /** Returns the declarations of the included file's inputs, and reports any problems with their values. */
    Map<String, Declaration> bind(Mapping include, DeclaredInputs inputs) {
        Map<String, YamlValue> arguments = new HashMap<>();
        for (var entry : new UntypedValueParser(step, problems).listNamedValues(include, "with", "an input")) {
            arguments.put(entry.name(), entry.value());
            if (!inputs.names().contains(entry.name())) {
                problems.accept(Problem.at(
                        entry.key().position(),
                        "unknown-input",
                        reference.text() + " has no input named \"" + entry.name() + "\"",
                        inputs.names().isEmpty()
                                ? "the included file does not accept any inputs"
                                : SpellingSuggester.buildHint(entry.name(), inputs.names())));
            }
        }
        return inputs.declareInputs(input -> Optional.ofNullable(arguments.get(input.name()))
                .or(() -> createReferenceToCallerInput(input))
                .map(value -> rejectDerivedFile(input, bindArgument(input, value), inputs))
                .orElseGet(() -> useDefaultValue(input)));
    }

    /** An included file cannot start a separate run, so it would silently use the file that it was given. */
    private VariableDefinition rejectDerivedFile(
            InputDeclaration input, VariableDefinition value, DeclaredInputs inputs) {
        if (inputs.declarations().stream().anyMatch(other -> other.fromIf().equals(Optional.of(input.name())))
                && !resolver.hasUnknownReference(value.references())
                && (!resolver.isSameOnAllHosts(value.references())
                        || !value.evaluate(resolver.createScope(), reference.position())
                                .equals(new EvaluationResult.EvaluatedValue("")))) {
            problems.accept(Problem.at(
                    reference.position(),
                    RunbookInputBinder.MISSING_INPUT_CODE,
                    "input " + input.name() + " of " + reference.text()
                            + " needs a separate run, which an included file cannot start",
                    "replace your declarations of its inputs with `inputs_from: " + reference.text() + "`, and set "
                            + input.name() + " with -e"));
        }
        return value;
    }

    private Optional<YamlValue> createReferenceToCallerInput(InputDeclaration input) {
        var name = "inputs." + input.name();
        return caller.isDeclared(name) ? Optional.of(reference.withText("{{ " + name + " }}")) : Optional.empty();
    }

    private VariableDefinition useDefaultValue(InputDeclaration input) {
        if (!input.required()) {
            return VariableDefinition.ofConstant(input.expressionType(), input.defaultValue());
        }
        problems.accept(Problem.at(
                reference.position(),
                "missing-field",
                "required input " + input.name() + " of " + reference.text() + " is not set",
                "set the input " + input.name()
                        + " in the \"with\" field of the include. Alternatively, add `inputs_from: " + reference.text()
                        + "` to this runbook, so that users can set the inputs of the included runbook with -e"));
        return VariableDefinition.ofUnknownValue(input.expressionType());
    }

    private VariableDefinition bindArgument(InputDeclaration input, YamlValue value) {
        var bound =
                binder.bindArgument(input.name(), value, input.type(), input.required(), resolver.templates(), step);
        if (bound.isEmpty()) {
            return VariableDefinition.ofUnknownValue(input.expressionType());
        }
        var definition = new VariableDefinition(
                input.expressionType(),
                bound.get().references(),
                (scope, usage) ->
                        applyDefaultAndCheckChoices(input, bound.get().evaluate(scope, usage), value.position()));
        // Check the included file's input now if possible, so that `runbook validate` reports an invalid value.
        if (resolver.isSameOnAllHosts(definition.references())
                && !resolver.hasUnknownReference(definition.references())
                && definition.evaluate(resolver.createScope(), value.position())
                        instanceof EvaluationResult.EvaluationFailure(var problem)) {
            problems.accept(problem);
        }
        return definition;
    }

    /** Replaces a null input value with the default, and rejects a value that is not one of the input's choices. */
    private static EvaluationResult applyDefaultAndCheckChoices(
            InputDeclaration input, EvaluationResult result, SourcePosition position) {
        return switch (result) {
            case EvaluationResult.EvaluationFailure _ -> result;
            case EvaluationResult.MissingValue _ ->
                input.defaultValue()
                        .<EvaluationResult>map(EvaluationResult.EvaluatedValue::new)
                        .orElse(result);
            case EvaluationResult.EvaluatedValue(var value) ->
                input.findChoiceProblem(value)
                        .<EvaluationResult>map(problem -> new EvaluationResult.EvaluationFailure(
                                Problem.at(position, problem.code(), problem.summary(), problem.next())))
                        .orElse(result);
        };
    }
}
