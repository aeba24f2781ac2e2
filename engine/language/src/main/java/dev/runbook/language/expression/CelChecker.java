package dev.runbook.language.expression;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.NullableType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.formats.cel.RunbookCelLibrary;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and type-checks expressions with CEL. Only this class and {@link CelExpression} cause the CEL classes to be
 * loaded.
 */
final class CelChecker {
    private static final Pattern PRESENCE_TEST = Pattern.compile("\\bhas\\(\\s*(vars\\.\\w+)\\s*\\)");

    private final VariableDeclarations declarations;
    private final Consumer<Problem> problems;
    private final CelCompiler compiler;

    CelChecker(VariableDeclarations declarations, Consumer<Problem> problems) {
        this.declarations = declarations;
        this.problems = problems;
        compiler = createCompiler(Set.of());
    }

    /**
     * Returns the CEL compiler for an expression. CEL's {@code has} macro accepts only map fields. A runbook variable
     * that is tested with {@code has} is therefore read from the {@code vars} map instead of being declared separately.
     */
    private CelCompiler selectCompiler(ExpressionSource source) {
        var tested = PRESENCE_TEST
                .matcher(source.text())
                .results()
                .map(match -> match.group(1))
                .filter(declarations.values()::containsKey)
                .collect(Collectors.toSet());
        return tested.isEmpty() ? compiler : createCompiler(tested);
    }

    private CelCompiler createCompiler(Set<String> omittedNames) {
        var builder = CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(CelOptions.current().build())
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addLibraries(CelExtensions.strings(), CelExtensions.lists(), new RunbookCelLibrary())
                .addVar("vars", MapType.create(SimpleType.STRING, SimpleType.DYN));
        // Declare each dotted name as one CEL variable, so that an unknown name fails at load time.
        declarations.values().forEach((name, declared) -> {
            if (!omittedNames.contains(name)) {
                builder.addVar(name, toCelType(declared));
            }
        });
        return builder.build();
    }

    Optional<CelExpression> compileAndTypeCheck(ExpressionSource source) {
        var result = selectCompiler(source).compile(source.text());
        if (result.hasError()) {
            new CelErrorTranslator(source, declarations)
                    .translate(result.getErrors())
                    .forEach(problems);
            return Optional.empty();
        }
        try {
            var tree = result.getAst();
            var references = findReferences(tree, source);
            for (var reference : references.entrySet()) {
                var declared = declarations.values().get(reference.getKey());
                if (declared != null && declared.type().isSecret()) {
                    problems.accept(ExpressionCompiler.createSecretMisuseProblem(reference.getValue()));
                    return Optional.empty();
                }
            }
            return Optional.of(
                    new CelExpression(tree, source, toExpressionType(tree.getResultType()), references, declarations));
        } catch (CelValidationException impossible) {
            throw new IllegalStateException(
                    "CEL reported errors for an expression that had already passed validation", impossible);
        }
    }

    /** Returns the declared variables that an expression uses, each with the position of its first use. */
    private Map<String, SourcePosition> findReferences(CelAbstractSyntaxTree tree, ExpressionSource source) {
        Map<String, SourcePosition> references = new LinkedHashMap<>();
        var offsets = tree.getSource().getPositionsMap();
        tree.getReferenceMap().forEach((id, reference) -> {
            var name = reference.name();
            if (name.equals("vars") || declarations.values().containsKey(name)) {
                // CEL reports the offset of the last dot of a field selection, so search backward for the name.
                var end = source.text().offsetByCodePoints(0, offsets.getOrDefault(id, 0));
                var start =
                        name.contains(".") ? Math.max(0, source.text().lastIndexOf(name.split("\\.", 2)[0], end)) : end;
                references.putIfAbsent(name, source.positionAt(start, name.length()));
            }
        });
        return references;
    }

    private static CelType toCelType(VariableDeclarations.Declaration declared) {
        return switch (declared.type()) {
            case ExpressionType.StaticType(var type, var mayBeMissing) ->
                mayBeMissing && type != ValueType.SECRET ? NullableType.create(toCelType(type)) : toCelType(type);
            case ExpressionType.DynamicType() -> SimpleType.DYN;
            case ExpressionType.OtherCelType(var name) -> SimpleType.DYN;
        };
    }

    private static CelType toCelType(ValueType type) {
        return switch (type) {
            case STRING, DURATION, PATH -> SimpleType.STRING;
            case INT -> SimpleType.INT;
            case BOOL -> SimpleType.BOOL;
            case STRING_LIST -> ListType.create(SimpleType.STRING);
            // Declare secrets as dynamically typed so that they pass the CEL type check. A later check reports the
            // misuse of a secret with a more specific error.
            case SECRET -> SimpleType.DYN;
        };
    }

    private static ExpressionType toExpressionType(CelType type) {
        return switch (type.kind()) {
            case BOOL -> new ExpressionType.StaticType(ValueType.BOOL, false);
            case INT -> new ExpressionType.StaticType(ValueType.INT, false);
            case STRING -> new ExpressionType.StaticType(ValueType.STRING, false);
            case LIST -> new ExpressionType.StaticType(ValueType.STRING_LIST, false);
            case DYN, ANY -> new ExpressionType.DynamicType();
            default -> new ExpressionType.OtherCelType(type.name());
        };
    }
}
