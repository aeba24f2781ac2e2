package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.VariableDeclarations.Declaration;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The inputs of a runbook file.
 *
 * @param declarations the valid declarations
 * @param names the names of all inputs, including those with an invalid declaration
 */
record DeclaredInputs(List<InputDeclaration> declarations, List<String> names) {
    /**
     * Reads a runbook's own inputs, followed by the inputs of the files in {@code inputs_from}. If a name is declared
     * twice, the first declaration wins.
     */
    static DeclaredInputs read(
            RunbookFile file, RunbookFiles files, StepParameterBinder binder, Consumer<Problem> problems) {
        var keys = YamlMappingReader.withoutExpressions(file.root(), "a runbook", problems);
        var own = keys.find("inputs");
        var declarations = new ArrayList<>(
                own.map(new InputDeclarationParser(binder, problems)::read).orElse(List.of()));
        var names = new LinkedHashSet<>(own.orElse(null) instanceof Mapping declared ? declared.keys() : List.of());
        for (var reference : keys.readStrings("inputs_from")) {
            files.readIncludedFile(reference, file)
                    .map(other -> read(other, files, binder, problems))
                    .ifPresent(other -> {
                        other.declarations().stream()
                                .filter(input -> !names.contains(input.name()))
                                .forEach(declarations::add);
                        names.addAll(other.names());
                    });
        }
        return new DeclaredInputs(declarations, List.copyOf(names));
    }

    /** Makes every input available to expressions as {@code inputs.NAME}. An invalid input gets a placeholder value. */
    Map<String, Declaration> declareInputs(Function<InputDeclaration, VariableDefinition> define) {
        Map<String, Declaration> values = new HashMap<>();
        var unknown = Declaration.of(VariableDefinition.ofUnknownValue(new ExpressionType.DynamicType()));
        names.forEach(name -> values.put("inputs." + name, unknown));
        declarations.forEach(input -> values.put("inputs." + input.name(), Declaration.of(define.apply(input))));
        return values;
    }
}
