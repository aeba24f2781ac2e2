package dev.runbook.formats.cel;

import dev.cel.checker.CelCheckerBuilder;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.NullValue;
import dev.cel.compiler.CelCompilerLibrary;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntimeBuilder;
import dev.cel.runtime.CelRuntimeLibrary;
import dev.runbook.formats.jinja.DataFormatter;
import dev.runbook.formats.jinja.JinjaException;
import dev.runbook.formats.jinja.JinjaValue;
import dev.runbook.formats.jinja.LazyMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Adds the functions {@code fromJson}, {@code toJson} and {@code toYaml} to the expressions of a runbook. */
public final class RunbookCelLibrary implements CelCompilerLibrary, CelRuntimeLibrary {
    private static final String FUNCTION = "fromJson";
    private static final String OVERLOAD = "fromJson_string";
    private static final List<String> FORMATTERS = List.of("toJson", "toYaml");

    @Override
    public void setCheckerOptions(CelCheckerBuilder checker) {
        // cel-java 0.14 infers int for x['a'] + x['b'] if x is dynamic. A second overload, which only a dynamic value
        // matches, keeps the result of the index dynamic.
        checker.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                "_[_]",
                CelOverloadDecl.newGlobalOverload(
                        "index_dyn", SimpleType.DYN, OpaqueType.create("dynamic"), SimpleType.DYN)));
        checker.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                FUNCTION, CelOverloadDecl.newGlobalOverload(OVERLOAD, SimpleType.DYN, SimpleType.STRING)));
        for (var name : FORMATTERS) {
            checker.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                    name, CelOverloadDecl.newGlobalOverload(name + "_dyn", SimpleType.STRING, SimpleType.DYN)));
        }
    }

    @Override
    public void setRuntimeOptions(CelRuntimeBuilder runtime) {
        runtime.addFunctionBindings(CelFunctionBinding.fromOverloads(
                FUNCTION, CelFunctionBinding.from(OVERLOAD, String.class, RunbookCelLibrary::parseJson)));
        for (var name : FORMATTERS) {
            runtime.addFunctionBindings(CelFunctionBinding.fromOverloads(
                    name, CelFunctionBinding.from(name + "_dyn", Object.class, value -> format(name, value))));
        }
    }

    private static String format(String function, Object value) throws CelEvaluationException {
        try {
            var data = toJinjaValue(value);
            return function.equals("toJson") ? DataFormatter.toJson(data) : DataFormatter.toYaml(data);
        } catch (JinjaException e) {
            throw new CelEvaluationException(function + " failed: " + e.reason(), e);
        }
    }

    private static Object toJinjaValue(Object value) {
        return switch (value) {
            case NullValue _, com.google.protobuf.NullValue _ -> JinjaValue.None.NONE;
            case List<?> list ->
                list.stream().map(RunbookCelLibrary::toJinjaValue).toList();
            case Map<?, ?> map -> LazyMap.transform(map, RunbookCelLibrary::toJinjaValue);
            default -> value;
        };
    }

    private static Object parseJson(String text) throws CelEvaluationException {
        try {
            var root = JsonMapper.shared().readTree(text);
            if (root.isMissingNode()) {
                throw new CelEvaluationException("the argument of fromJson is empty");
            }
            return toCelValue(root);
        } catch (JacksonException e) {
            throw new CelEvaluationException(
                    "the argument of fromJson is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** Converts a JSON value. An integer that overflows a CEL int, such as an unsigned 64-bit ID, becomes a string. */
    static Object toCelValue(JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT -> {
                var entries = new LinkedHashMap<String, Object>();
                node.properties().forEach(entry -> entries.put(entry.getKey(), toCelValue(entry.getValue())));
                yield entries;
            }
            case ARRAY -> node.valueStream().map(RunbookCelLibrary::toCelValue).toList();
            case NUMBER -> toCelNumber(node);
            case BOOLEAN -> node.booleanValue();
            case NULL, MISSING -> NullValue.NULL_VALUE;
            case STRING, BINARY, POJO -> node.asString();
        };
    }

    private static Object toCelNumber(JsonNode number) {
        if (!number.isIntegralNumber()) {
            return number.doubleValue();
        }
        return number.canConvertToLong() ? number.longValue() : number.asString();
    }
}
