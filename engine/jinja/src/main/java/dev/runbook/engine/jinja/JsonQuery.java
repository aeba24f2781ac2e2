package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asMap;
import static dev.runbook.engine.jinja.Values.requireDefined;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import io.burt.jmespath.Expression;
import io.burt.jmespath.JmesPathException;
import io.burt.jmespath.JmesPathType;
import io.burt.jmespath.jcf.JcfRuntime;
import io.burt.jmespath.node.Node;
import io.burt.jmespath.node.NodeFactory;
import io.burt.jmespath.node.Operator;
import io.burt.jmespath.node.StandardNodeFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Evaluates JMESPath on the values of a template, with the results of the Python library that {@code json_query} uses. */
final class JsonQuery extends JcfRuntime {
    private static final Pattern QUOTED = Pattern.compile("(?s)(['\"`])((?:\\\\.|(?!\\1)[^\\\\])*+)\\1");

    private JsonQuery() {}

    static Object search(Object value, String query) {
        try {
            return new JsonQuery().compile(quoteBareLiterals(query)).search(value);
        } catch (JmesPathException e) {
            throw invalid("json_query failed: " + e.getMessage());
        }
    }

    /** Python still reads a literal that is not JSON as a string, and Ansible's documentation uses that form. */
    private static String quoteBareLiterals(String query) {
        return QUOTED.matcher(query)
                .replaceAll(part -> Matcher.quoteReplacement(
                        part.group(1).equals("`") && !isJson(part.group(2).replace("\\`", "`"))
                                ? "`\"" + part.group(2).stripLeading() + "\"`"
                                : part.group()));
    }

    private static boolean isJson(String text) {
        try {
            var _ = JsonFilters.parse(text);
            return true;
        } catch (JinjaException _) {
            return false;
        }
    }

    @Override
    public Object parseString(String json) {
        return JsonFilters.parse(json);
    }

    @Override
    public Object createNull() {
        return NONE;
    }

    @Override
    public JmesPathType typeOf(Object value) {
        return switch (requireDefined(value)) {
            case JinjaValue.None _ -> JmesPathType.NULL;
            case Secret _ -> throw SecretValues.createMisuseError();
            case JinjaValue _, Duration _ -> throw unsupported("json_query for " + Values.typeName(value));
            default -> super.typeOf(value);
        };
    }

    @Override
    public Object getProperty(Object value, Object name) {
        if (typeOf(value) != JmesPathType.OBJECT) {
            return NONE;
        }
        var found = LazyMap.lookUp(asMap(value), name);
        return found instanceof Undefined && !asMap(value).containsKey(name) ? NONE : found;
    }

    /** Compares numbers exactly, because a double cannot hold an ID of 64 bits. */
    @Override
    public int compare(Object left, Object right) {
        return left instanceof Number && right instanceof Number
                ? Values.compare(left, right)
                : super.compare(left, right);
    }

    @Override
    public NodeFactory<Object> nodeFactory() {
        return new PythonNodes();
    }

    private Node<Object> createNode(UnaryOperator<Object> search) {
        return new Node<>(this) {
            @Override
            public Object search(Object input) {
                return search.apply(input);
            }

            @Override
            protected boolean internalEquals(Object other) {
                return false;
            }

            @Override
            protected int internalHashCode() {
                return search.hashCode();
            }
        };
    }

    /** Keeps the order of keys and the type of integers, and orders strings. */
    private final class PythonNodes extends StandardNodeFactory<Object> {
        PythonNodes() {
            super(JsonQuery.this);
        }

        @Override
        public Node<Object> createComparison(Operator operator, Expression<Object> left, Expression<Object> right) {
            if (operator == Operator.EQUALS || operator == Operator.NOT_EQUALS) {
                return super.createComparison(operator, left, right);
            }
            var symbol = Map.of(Operator.LESS_THAN, "<", Operator.LESS_THAN_OR_EQUALS, "<=", Operator.GREATER_THAN, ">")
                    .getOrDefault(operator, ">=");
            return createNode(input -> {
                var first = left.search(input);
                var second = right.search(input);
                return isOrdered(first) && isOrdered(second) ? Operators.holds(symbol, first, second) : NONE;
            });
        }

        private boolean isOrdered(Object value) {
            return typeOf(value) == JmesPathType.STRING || value instanceof Number;
        }

        @Override
        public Node<Object> createFunctionCall(
                io.burt.jmespath.function.Function function, List<? extends Expression<Object>> arguments) {
            var call = super.createFunctionCall(function, arguments);
            if (!function.name().matches("sum|abs|ceil|floor|to_number|merge|to_string|length")) {
                return call;
            }
            return createNode(input -> {
                // The library checks the types of the arguments.
                var result = call.search(input);
                var operands = arguments.stream()
                        .map(argument -> argument.search(input))
                        .toList();
                var first = operands.getFirst();
                return switch (function.name()) {
                    case "ceil", "floor" -> applyFilter("int", result);
                    case "merge" -> applyFilter("combine", operands);
                    case "to_number" ->
                        first instanceof String text && text.strip().matches("[-+]?\\d+")
                                ? applyFilter("int", text)
                                : result;
                    case "to_string" -> {
                        if (first instanceof Map || first instanceof List) {
                            throw unsupported("to_string for a list or a mapping");
                        }
                        yield first instanceof String ? first : applyFilter("to_json", first);
                    }
                    default -> applyFilter(function.name(), first);
                };
            });
        }

        private static Object applyFilter(String name, Object value) {
            return Filters.applyFilter(name, value, new Arguments(List.of(), Map.of()));
        }
    }
}
