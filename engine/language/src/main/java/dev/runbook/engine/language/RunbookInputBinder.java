package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.SecretNames;
import dev.runbook.engine.language.CommandLineValues.ProvidedValue;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Assigns the values from the command line to the inputs that a runbook declares. */
record RunbookInputBinder(InvocationEnvironment environment, Consumer<Problem> problems) {
    /**
     * The error code for a required input that has no value. Unlike other errors, this error is not caused by the
     * runbook file.
     */
    static final String MISSING_INPUT_CODE = "missing-input";

    /**
     * Returns the value of each input, applying defaults and reporting problems.
     *
     * @param declaredNames the names of all declared inputs, including those with an invalid declaration
     */
    Map<String, Object> resolve(
            List<InputDeclaration> declarations, List<String> declaredNames, Map<String, ProvidedValue> provided) {
        for (var entry : provided.entrySet()) {
            if (!declaredNames.contains(entry.getKey())
                    && !AllowedProblems.isForEngine(entry.getKey(), entry.getValue())) {
                reportUnknownInput(entry.getKey(), entry.getValue(), declaredNames);
            }
        }
        Map<String, Object> values = new LinkedHashMap<>();
        for (var declaration : declarations) {
            var text = provided.get(declaration.name());
            var value = text == null ? declaration.defaultValue() : bindValue(declaration, text);
            value.ifPresent(found -> values.put(declaration.name(), SecretNames.note(declaration.name(), found)));
            if (text == null && declaration.required()) {
                problems.accept(Problem.at(
                        declaration.position(),
                        MISSING_INPUT_CODE,
                        "required input " + declaration.name() + " is not set",
                        "set the input with " + declaration.formatExampleOption()));
            }
        }
        return values;
    }

    /** Converts every input value from the command line to a secret. */
    Secrets resolveSecrets(Map<String, ProvidedValue> provided) {
        Map<String, Object> values = new HashMap<>();
        provided.forEach((name, value) -> {
            if (!AllowedProblems.isForEngine(name, value)) {
                bindSecret(name, value).ifPresent(secret -> values.put(name, secret));
            }
        });
        return Secrets.of(values);
    }

    private Optional<Object> bindSecret(String name, ProvidedValue provided) {
        var value = provided.toYaml(ValueType.SECRET);
        if (value.position().file().equals("-e")) {
            problems.accept(Problem.onCommandLine(
                            "secret-in-arguments",
                            "secret input " + name
                                    + " is on the command line, where other users can read it in the process list",
                            "put `" + name + ": VALUE` in a private file and pass -e @FILE")
                    .asWarning());
        }
        return new StepParameterBinder(environment, problems)
                .bindValue(value, ValueType.SECRET)
                .map(secret -> ((SensitiveString) secret).withRunbookInputName(name));
    }

    private void reportUnknownInput(String name, ProvidedValue provided, List<String> declared) {
        var summary = "the runbook has no input named \"" + name + "\"";
        var hint = declared.isEmpty()
                ? "this runbook does not accept any inputs"
                : SpellingSuggester.buildHint(name, declared);
        problems.accept(
                switch (provided) {
                    case ProvidedValue.RawValue raw -> Problem.onCommandLine("unknown-input", summary, hint);
                    case ProvidedValue.TypedValue(var key, var value) ->
                        Problem.at(key.position(), "unknown-input", summary, hint);
                });
    }

    private Optional<Object> bindValue(InputDeclaration declaration, ProvidedValue provided) {
        if (declaration.type() == ValueType.SECRET) {
            return bindSecret(declaration.name(), provided);
        }
        var value = switch (provided) {
            case ProvidedValue.RawValue(var text, var origin) ->
                new StepParameterBinder(
                                environment,
                                problem -> problems.accept(Problem.onCommandLine(
                                        problem.code(),
                                        origin + " " + declaration.name() + ": " + problem.summary(),
                                        problem.next())))
                        .bindValue(toYamlValue(text, origin, declaration.type()), declaration.type());
            case ProvidedValue.TypedValue(var key, var typed) ->
                new StepParameterBinder(environment, problems).bindValue(typed, declaration.type());
        };
        value.flatMap(declaration::findChoiceProblem).ifPresent(problems);
        return value;
    }

    /** Converts a command-line string to a YAML value of the input's type. */
    static YamlValue toYamlValue(String text, String origin, ValueType type) {
        return switch (type) {
            case STRING, PATH, DURATION, SECRET -> YamlDocument.createStringScalar(origin, text);
            // A number on the command line is decimal, also with leading zeros.
            case INT, BOOL -> YamlDocument.createPlainScalar(origin, text.replaceFirst("^0+(?=\\d)", ""));
            case STRING_LIST -> parseList(text, origin);
        };
    }

    /** Parses a list written as {@code A,B} or in the runbook syntax {@code ["A", "B"]}. */
    private static YamlValue parseList(String text, String origin) {
        if (text.strip().startsWith("[")) {
            var document = YamlDocument.parse(origin, text, YamlDialect.RUNBOOK);
            if (document.root().isPresent() && document.problems().isEmpty()) {
                return document.root().get();
            }
            // A command-line value that is not a valid list remains a string, which the type check rejects later.
            return YamlDocument.createStringScalar(origin, text);
        }
        return new YamlValue.Sequence(
                YamlDocument.createStringScalar(origin, text).position(),
                Stream.of(text.split(","))
                        .map(String::strip)
                        .filter(item -> !item.isEmpty())
                        .map(item -> (YamlValue) YamlDocument.createStringScalar(origin, item))
                        .toList());
    }
}
