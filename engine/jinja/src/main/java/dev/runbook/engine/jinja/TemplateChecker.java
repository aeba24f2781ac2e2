package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaType.ANY;
import static dev.runbook.engine.jinja.JinjaType.BOOLEAN;
import static dev.runbook.engine.jinja.JinjaType.DECIMAL;
import static dev.runbook.engine.jinja.JinjaType.INTEGER;
import static dev.runbook.engine.jinja.JinjaType.LIST;
import static dev.runbook.engine.jinja.JinjaType.MAPPING;
import static dev.runbook.engine.jinja.JinjaType.STRING;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.Lexer.Token;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds the variables that a template uses, and the mistakes that are certain without their values. */
public final class TemplateChecker {
    /**
     * A use of a name that the template does not define itself.
     *
     * @param path the name, followed by the constant keys that are selected from it, without a method that is called
     * @param isCalled whether the name is called as a function
     * @param isOptional whether the template allows for an undefined value here, as with {@code default}
     */
    public record VariableUse(List<String> path, SourcePosition position, boolean isCalled, boolean isOptional) {}

    /**
     * The declaration that a use refers to.
     *
     * @param length the number of path elements that name the declaration, or 0 if there is none
     * @param type the type of the value, or of the result of a function
     */
    public record Binding(int length, JinjaType type) {
        public static final Binding NONE = new Binding(0, ANY);
    }

    /** The names of the filters, by the type of their result. */
    private static final Map<JinjaType, Set<String>> FILTERS = Map.of(
            STRING, Members.parseNames("""
                string lower upper capitalize title trim replace format indent comment quote basename dirname join
                urlencode b64encode b64decode hash md5 sha1 checksum regex_replace regex_escape to_json to_nice_json
                to_yaml to_nice_yaml type_debug
                """),
            INTEGER, Members.parseNames("length count"),
            BOOLEAN, Members.parseNames("bool"),
            LIST, Members.parseNames("""
                list split sort dictsort unique union intersect difference map select reject selectattr rejectattr
                flatten zip product dict2items regex_findall
                """),
            MAPPING, Members.parseNames("combine items2dict"),
            ANY, Members.parseNames("""
                default mandatory ternary int float abs round first last reverse sum min max extract from_json
                regex_search urlsplit ipaddr ipwrap json_query from_yaml from_yaml_all to_datetime strftime path_join
                splitext human_readable human_to_bytes subelements groupby
                """));

    private static final String REFERENCE_HINT = "docs/reference/templates.md lists the supported constructs";
    private static final int MAX_DEPTH = 300;

    private final Scalar source;
    private final Function<VariableUse, Binding> names;
    private final Consumer<Problem> problems;
    private final boolean checksBranches;

    /** The names that the template assigns. The value is false if the assignment depends on a condition. */
    private Map<String, Boolean> locals = new HashMap<>();

    private Token current = new Token(Lexer.Kind.END, "", 0);
    private int branchDepth;
    private int depth;

    TemplateChecker(
            Scalar source, Function<VariableUse, Binding> names, Consumer<Problem> problems, boolean checksBranches) {
        this.source = source;
        this.names = names;
        this.problems = problems;
        this.checksBranches = checksBranches;
    }

    /** Returns the type of the output of the statements. */
    JinjaType checkBody(List<Statement> body) {
        var types = body.stream().map(this::checkStatement).toList();
        if (types.size() == 1) {
            return types.getFirst();
        }
        return body.stream().anyMatch(each -> each instanceof Statement.Output) ? STRING : ANY;
    }

    private JinjaType checkStatement(Statement statement) {
        switch (statement) {
            case Statement.Located(var token, var inner) -> {
                current = token;
                return checkStatement(inner);
            }
            case Statement.Output(var term) -> {
                return check(term);
            }
            case Statement.If(var condition, var then, var otherwise) -> {
                check(condition);
                for (var branch : List.of(then, otherwise)) {
                    checkScope(() -> checkBody(branch)).forEach(name -> locals.putIfAbsent(name, false));
                }
            }
            case Statement.Include include -> check(include.names());
            case Statement.Import(var name, var members, var _) -> {
                check(name);
                members.keySet().forEach(member -> locals.put(member, true));
            }
            case Statement.For loop -> {
                check(loop.items());
                checkScope(() -> {
                    declare(loop.target());
                    locals.put("loop", true);
                    check(loop.condition());
                    checkBody(loop.body());
                });
                checkScope(() -> checkBody(loop.otherwise()));
            }
            case Statement.Assignment(var target, var value) -> {
                check(value);
                declare(target);
            }
            case Statement.With(var assignments, var body) -> {
                assignments.forEach(each -> check(each.value()));
                checkScope(() -> {
                    assignments.forEach(each -> declare(each.target()));
                    checkBody(body);
                });
            }
            case Statement.Macro(var name, var parameters, var body) -> {
                locals.put(name, true);
                checkScope(() -> {
                    parameters.keySet().forEach(parameter -> locals.put(parameter, true));
                    parameters.values().forEach(this::check);
                    checkBody(body);
                });
            }
        }
        return ANY;
    }

    /** Checks a part that may never be evaluated, and returns the names that are assigned at its end. */
    private Set<String> checkScope(Runnable part) {
        var outer = locals;
        var inner = new HashMap<>(outer);
        locals = inner;
        branchDepth++;
        part.run();
        branchDepth--;
        locals = outer;
        return inner.keySet();
    }

    private JinjaType checkBranch(Term term) {
        branchDepth++;
        var type = check(term);
        branchDepth--;
        return type;
    }

    private void declare(Term target) {
        if (target instanceof Term.Name(var name)) {
            locals.put(name, true);
        } else if (target instanceof Term.Items(var targets, var _)) {
            targets.forEach(this::declare);
        }
    }

    private JinjaType check(Term term) {
        return checkSelection(term, false, false);
    }

    /** Checks a term together with the constant keys that are selected from it, as in {@code a.b['c']}. */
    private JinjaType checkSelection(Term term, boolean isCalled, boolean isOptional) {
        if (++depth > MAX_DEPTH) {
            throw JinjaException.unsupported("nesting of more than " + MAX_DEPTH + " levels")
                    .at(locate(current));
        }
        var keys = new ArrayList<Token>();
        var owner = term;
        while (true) {
            if (owner instanceof Term.Located(var token, Term.Attribute(var inner, var _))) {
                keys.addFirst(token);
                owner = inner;
            } else if (owner instanceof Term.Located(var token, Term.Index(var inner, Term.Literal(String key)))) {
                keys.addFirst(new Token(token.kind(), key, token.offset()));
                owner = inner;
            } else {
                break;
            }
        }
        var binding = owner instanceof Term.Located(var token, Term.Name _)
                ? resolve(token, keys, isCalled, isOptional)
                : new Binding(1, checkOperation(owner, isOptional));
        depth--;
        var type = binding.type();
        if (binding.length() > keys.size()) {
            return type;
        }
        if (!isOptional && (type == STRING || type == LIST || type.isNumber())) {
            var key = keys.get(binding.length() - 1);
            var methods = type == STRING ? Members.OF_STRING : type == LIST ? Members.OF_LIST : Members.OF_NUMBER;
            if (!methods.contains(key.text())) {
                report(key, "expression-type", type.describe() + " has no attribute \"" + key.text() + "\"", methods);
            }
        }
        return ANY;
    }

    private Binding resolve(Token name, List<Token> keys, boolean isCalled, boolean isOptional) {
        if (locals.getOrDefault(name.text(), false)) {
            return Binding.NONE;
        }
        var selected = isCalled && !keys.isEmpty() ? keys.subList(0, keys.size() - 1) : keys;
        var path = new ArrayList<>(List.of(name.text()));
        selected.forEach(key -> path.add(key.text()));
        var last = selected.isEmpty() ? name : selected.getLast();
        boolean mayBeLocal = locals.containsKey(name.text());
        boolean isFunction = isCalled && keys.isEmpty();
        var binding = names.apply(new VariableUse(
                path,
                source.positionOf(name.offset(), last.offset() + last.text().length() - name.offset()),
                isFunction,
                isOptional || mayBeLocal));
        if (isFunction && binding.length() == 0 && !mayBeLocal && !GlobalFunctions.NAMES.contains(name.text())) {
            report(name, "unknown-function", "unknown function " + name.text() + "()", GlobalFunctions.NAMES);
        }
        return mayBeLocal ? Binding.NONE : binding;
    }

    private JinjaType checkOperation(Term term, boolean isOptional) {
        return switch (term) {
            case Term.Literal(var value) -> JinjaType.of(value);
            case Term.Embedded _ -> ANY;
            case Term.Unpacked(var items) -> check(items);
            case Term.Located(var token, var inner) -> {
                current = token;
                yield checkOperation(inner, isOptional);
            }
            case Term.Items(var items, var isTuple) -> {
                items.forEach(this::check);
                yield isTuple ? ANY : LIST;
            }
            case Term.Dictionary(var entries) -> {
                entries.forEach(
                        entry -> List.of(entry.getKey(), entry.getValue()).forEach(this::check));
                yield MAPPING;
            }
            case Term.Unary(var operator, var operand) -> {
                var type = check(operand);
                yield operator.equals("not") ? BOOLEAN : inferArithmetic(current, "-", INTEGER, type);
            }
            case Term.Binary(var operator, var left, var right) -> {
                var token = current;
                var first = check(left);
                yield operator.equals("and") || operator.equals("or")
                        ? unite(first, checkBranch(right))
                        : inferArithmetic(token, operator, first, check(right));
            }
            case Term.Comparison(var first, var rest) -> {
                var left = check(first);
                for (var link : rest) {
                    var right = check(link.getValue());
                    checkComparison(link.getKey(), left, right);
                    left = right;
                }
                yield BOOLEAN;
            }
            case Term.Conditional(var condition, var then, var otherwise) -> {
                check(condition);
                yield unite(checkBranch(then), otherwise.map(this::checkBranch).orElse(ANY));
            }
            case Term.Index(var owner, var key) -> {
                checkSelection(owner, false, isOptional);
                check(key);
                yield ANY;
            }
            case Term.Slice(var owner, var start, var stop, var step) -> {
                List.of(start, stop, step).forEach(this::check);
                yield check(owner);
            }
            case Term.Call(var callee, var arguments) -> {
                checkArguments(arguments);
                yield checkSelection(callee, true, false);
            }
            case Term.Filter(var input, var name, var arguments) -> checkFilter(current, input, name, arguments);
            case Term.Test(var input, var qualifiedName, var arguments) -> {
                var name = Filters.removeBuiltinPrefix(qualifiedName);
                if (Predicates.find(name).isEmpty()) {
                    report(current, "unknown-function", "unknown test \"" + name + "\"", Set.of("defined"));
                }
                checkSelection(input, false, Filters.ACCEPTING_UNDEFINED.contains(name));
                checkArguments(arguments);
                yield BOOLEAN;
            }
            case Term.Capture(var body) -> {
                checkScope(() -> checkBody(body));
                yield ANY;
            }
            // The parser wraps these terms in the forms that checkSelection handles.
            case Term.Name _, Term.Attribute _ -> ANY;
        };
    }

    private JinjaType checkFilter(Token token, Term input, String qualifiedName, Term.ArgumentList arguments) {
        var name = Filters.removeBuiltinPrefix(qualifiedName);
        if (Filters.find(name).isEmpty()) {
            report(
                    token,
                    "unknown-function",
                    "unknown filter \"" + name + "\"",
                    FILTERS.values().stream().flatMap(Set::stream).sorted().toList());
        }
        checkSelection(input, false, Filters.ACCEPTING_UNDEFINED.contains(name));
        checkArguments(arguments);
        if (name.equals("int") && arguments.equals(Term.ArgumentList.EMPTY)) {
            return INTEGER;
        }
        return FILTERS.keySet().stream()
                .filter(type -> FILTERS.getOrDefault(type, Set.of()).contains(name))
                .findFirst()
                .orElse(ANY);
    }

    private void checkArguments(Term.ArgumentList arguments) {
        arguments.positional().forEach(this::check);
        arguments.named().values().forEach(this::check);
    }

    private static JinjaType unite(JinjaType first, JinjaType second) {
        return first == second ? first : ANY;
    }

    private JinjaType inferArithmetic(Token token, String operator, JinjaType left, JinjaType right) {
        if (operator.equals("~") || (operator.equals("%") && left == STRING)) {
            return STRING;
        }
        if (left == ANY || right == ANY) {
            return ANY;
        }
        if (left.isNumber() && right.isNumber()) {
            return left == DECIMAL || right == DECIMAL || operator.equals("/") ? DECIMAL : INTEGER;
        }
        var sequence = left == INTEGER ? right : left;
        if ((sequence == STRING || sequence == LIST)
                && (operator.equals("+")
                        ? left == right
                        : operator.equals("*") && (left == INTEGER || right == INTEGER))) {
            return sequence;
        }
        reportOperands(token, operator, left, right);
        return ANY;
    }

    /** Also reports a test for equality whose result is always the same, such as that of a number and a string. */
    private void checkComparison(Token operator, JinjaType left, JinjaType right) {
        boolean isValid = left == ANY || left == right || (left.isNumber() && right.isNumber());
        if (operator.text().endsWith("in")) {
            isValid = right == LIST || right == MAPPING || (right == STRING && isValid);
        }
        if (!isValid && right != ANY) {
            reportOperands(operator, operator.text(), left, right);
        }
    }

    private void reportOperands(Token token, String operator, JinjaType left, JinjaType right) {
        report(Problem.at(
                locate(token),
                "expression-type",
                "`" + operator + "` cannot be applied to " + left.describe() + " and " + right.describe(),
                left == JinjaType.DURATION || right == JinjaType.DURATION
                        ? JinjaCondition.DURATION_HINT
                        : "convert one operand with `| int` or `| string`, or join text with `~`"));
    }

    private void report(Token token, String code, String summary, Collection<String> candidates) {
        report(Problem.at(
                locate(token),
                code,
                summary,
                SpellingSuggester.buildSuggestionOrFallback(token.text(), candidates, REFERENCE_HINT)));
    }

    private void report(Problem problem) {
        if (checksBranches || branchDepth == 0) {
            problems.accept(problem);
        }
    }

    private SourcePosition locate(Token token) {
        return source.positionOf(token.offset(), token.text().length());
    }
}
