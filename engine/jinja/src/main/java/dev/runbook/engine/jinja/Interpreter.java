package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Evaluates one template once. */
final class Interpreter {
    private static final int MAX_DEPTH = 300;

    /** Enough for two nested loops over 1,700 hosts. Larger products would only end at the limit of the CPU time. */
    private static final int MAX_ITERATIONS = 3_000_000;

    /** The names that a task supplies, and that even a template without context can use. */
    private static final Set<String> GLOBALS = Set.of("lookup", "query", "q", "omit");

    /** The variables of the innermost template that is being evaluated. */
    private static final ScopedValue<Function<String, Object>> VARIABLES = ScopedValue.newInstance();

    /** The local variables of a template, a loop iteration or a macro call. */
    private record Frame(Map<String, Object> values, Optional<Frame> parent) {
        Frame() {
            this(new HashMap<>(), Optional.empty());
        }

        Frame enter() {
            return new Frame(new HashMap<>(), Optional.of(this));
        }

        /** Returns the variables as they are now, without later assignments. */
        Frame copy() {
            return new Frame(new HashMap<>(values), parent.map(Frame::copy));
        }

        Optional<Object> find(String name) {
            return Optional.ofNullable(values.get(name)).or(() -> parent.flatMap(outer -> outer.find(name)));
        }
    }

    /** The values that a template, a macro or a block has printed. */
    private static final class Output {
        private final List<Object> values = new ArrayList<>();
        private long size;
    }

    private final Scalar source;
    private final TemplateSyntax syntax;
    private final boolean isVariable;

    private final Function<String, Object> variables;

    /** An included template shares the copies of the template that includes it. */
    private final Map<String, Object> copies;

    private final Set<Object> literals;
    private final Set<Object> macros;

    /** Jinja evaluates a template only once for all imports without context. */
    private final Map<String, Attributes> modules;

    /** A template does not export the names that it has imported. */
    private final Map<String, Object> imported = new HashMap<>();

    private final AtomicInteger iterations;
    private int depth;

    private boolean keepsUndefinedParts;

    /** The innermost construct that is being evaluated, for a failure that the guard reports from another thread. */
    private volatile Optional<Lexer.Token> current = Optional.empty();

    Interpreter(Scalar source, TemplateSyntax syntax, boolean isVariable, Function<String, Object> variables) {
        this.source = source;
        this.syntax = syntax;
        this.isVariable = isVariable;
        this.variables = variables;
        copies = new HashMap<>();
        literals = Collections.newSetFromMap(new IdentityHashMap<>());
        macros = new HashSet<>();
        modules = new HashMap<>();
        iterations = new AtomicInteger();
    }

    /** Creates the interpreter for a template that another template includes or imports. */
    private Interpreter(Interpreter outer, JinjaTemplate template, boolean hasContext) {
        if (template.source().text().startsWith(Lexer.HEADER)) {
            throw unsupported("a #jinja2 header in an included or imported template");
        }
        if (outer.depth >= MAX_DEPTH) {
            throw unsupported("recursion of more than " + MAX_DEPTH + " levels");
        }
        source = template.source();
        syntax = outer.syntax;
        isVariable = false;
        variables = name -> hasContext || GLOBALS.contains(name)
                ? outer.variables.apply(name)
                : Undefined.of("without `with context`, variable \"" + name + "\"");
        copies = hasContext ? outer.copies : new HashMap<>();
        literals = outer.literals;
        macros = outer.macros;
        modules = outer.modules;
        iterations = outer.iterations;
        depth = outer.depth + 1;
    }

    Object run(List<Statement> body, boolean needsGuard, boolean mayBeIncomplete) {
        keepsUndefinedParts = mayBeIncomplete;
        try {
            var frame = new Frame();
            if (!needsGuard) {
                return capture(body, frame);
            }
            return new EvaluationGuard()
                    .run(() -> ScopedValue.where(VARIABLES, variables).call(() -> capture(body, frame)));
        } catch (LimitExceededException e) {
            var failure = JinjaException.limitExceeded(e);
            throw current.map(token -> locate(failure, token)).orElse(failure).at(source.position());
        } catch (JinjaException e) {
            throw e.at(source.position());
        }
    }

    /** Returns the controller for a construct of the current template, or refuses the construct. */
    static ControllerAccess getController(String construct) {
        if (VARIABLES.isBound()
                && VARIABLES.get().apply(ControllerAccess.VARIABLE) instanceof ControllerAccess access) {
            return access;
        }
        throw unsupported(construct + " outside an Ansible task");
    }

    private Object capture(List<Statement> body, Frame frame) {
        var printed = new Output();
        executeAll(body, frame, printed);
        var output = printed.values;
        return switch (output.size()) {
            case 0 -> NONE;
            case 1 -> {
                var value = Values.toOutput(output.getFirst(), isVariable, keepsUndefinedParts);
                Values.checkOutputSize(value);
                yield value;
            }
            // Ansible formats the values last, so it prints a list with the items that were appended in between.
            default ->
                OwnWording.check(
                        "~",
                        output,
                        SecretValues.concatenate(Values.mapItems(output, value -> Values.toOutput(value, false))));
        };
    }

    private void executeAll(List<Statement> body, Frame frame, Output output) {
        for (var statement : body) {
            execute(statement, frame, output);
        }
    }

    private void execute(Statement statement, Frame frame, Output output) {
        switch (statement) {
            case Statement.Located(var token, var inner) -> {
                var outer = current;
                try {
                    current = Optional.of(token);
                    execute(inner, frame, output);
                    current = outer;
                } catch (JinjaException e) {
                    throw locate(e, token);
                }
            }
            case Statement.Output(var term) -> {
                var value = evaluatePrinted(term, frame);

                var printed = Values.toOutput(value, isVariable, keepsUndefinedParts);
                if (printed != NONE) {
                    output.size = Values.checkSize(output.size + Values.checkOutputSize(printed));
                    output.values.add(copyLiterals(value, false));
                }
            }
            case Statement.If(var condition, var then, var otherwise) ->
                executeAll(isTrue(evaluate(condition, frame)) ? then : otherwise, frame, output);
            case Statement.Include include -> executeInclude(include, frame, output);
            case Statement.Import tag -> executeImport(tag, frame);
            case Statement.For loop -> executeLoop(loop, frame, output);
            case Statement.Assignment(var target, var value) -> assign(target, evaluate(value, frame), frame);
            case Statement.With(var assignments, var body) -> {
                var inner = frame.enter();
                assignments.forEach(each -> assign(each.target(), evaluate(each.value(), frame), inner));
                executeAll(body, inner, output);
            }
            case Statement.Macro(var name, var parameters, var body) -> {
                var macro = new Callable(arguments -> {
                    var inner = frame.enter();
                    parameters.forEach((parameter, fallback) -> inner.values()
                            .put(
                                    parameter,
                                    arguments.takeIfGiven(parameter).orElseGet(() -> evaluate(fallback, inner))));
                    return capture(body, inner);
                });
                macros.add(macro);
                frame.values().put(name, macro);
            }
        }
    }

    private void executeInclude(Statement.Include include, Frame frame, Output output) {
        var controller = getController("the tag {% include %}");
        var names = evaluate(include.names(), frame);
        for (var name : Values.isSequence(names) ? toList(names) : List.of(names)) {
            var found = controller.findTemplate(Values.asString(name), syntax);
            if (found.isEmpty()) {
                continue;
            }
            new Interpreter(this, found.get(), include.hasContext())
                    .executeAll(
                            found.get().parseAsIncluded(), include.hasContext() ? frame.enter() : new Frame(), output);
            return;
        }
        if (!include.mayBeMissing()) {
            throw invalid("cannot find the included template " + Values.toText(names));
        }
    }

    private void executeImport(Statement.Import tag, Frame frame) {
        var name = Values.asString(evaluate(tag.name(), frame));
        var module = tag.hasContext() ? evaluateModule(name, Optional.of(frame)) : modules.get(name);
        if (module == null) {
            module = evaluateModule(name, Optional.empty());
            modules.put(name, module);
        }
        for (var entry : tag.members().entrySet()) {
            var member = entry.getValue();
            var value = member.isEmpty()
                    ? module
                    : module.values().getOrDefault(member.get(), Undefined.of("\"" + member.get() + "\" in " + name));
            frame.values().put(entry.getKey(), value);
            imported.put(entry.getKey(), value);
        }
    }

    /** Returns the macros and variables that a template exports, and discards its output. */
    private Attributes evaluateModule(String name, Optional<Frame> context) {
        var template = getController("the tag {% import %}")
                .findTemplate(name, syntax)
                .orElseThrow(() -> invalid("cannot find the imported template " + name));
        var inner = new Interpreter(this, template, context.isPresent());
        var frame = new Frame(new HashMap<>(), context.map(Frame::copy));
        inner.executeAll(template.parseAsIncluded(), frame, new Output());
        var exported = new HashMap<Object, Object>();
        frame.values().forEach((member, value) -> {
            if (!member.startsWith("_") && !value.equals(inner.imported.get(member))) {
                exported.put(member, value);
            }
        });
        return new Attributes(exported);
    }

    private void executeLoop(Statement.For loop, Frame frame, Output output) {
        var cursor = new LoopCursor(evaluate(loop.items(), frame), item -> {
            if (iterations.incrementAndGet() > MAX_ITERATIONS) {
                throw new JinjaException(
                        JinjaException.Kind.LIMIT,
                        "the loops of the template exceed the limit of " + MAX_ITERATIONS + " iterations");
            }
            var inner = frame.enter();
            assign(loop.target(), item, inner);
            return isTrue(evaluate(loop.condition(), inner));
        });
        for (int index = 0; cursor.hasItem(index); index++) {
            EvaluationGuard.checkpoint();
            var inner = frame.enter();
            assign(loop.target(), cursor.getItem(index), inner);
            inner.values().put("loop", cursor.createLoopVariable(index));
            executeAll(loop.body(), inner, output);
        }
        if (!cursor.hasItem(0)) {
            executeAll(loop.otherwise(), frame.enter(), output);
        }
    }

    private void assign(Term target, Object value, Frame frame) {
        if (target instanceof Term.Name(var name)) {
            frame.values().put(name, value);
        } else if (target instanceof Term.Items(var targets, var _)) {
            var items = toList(value);
            if (items.size() != targets.size()) {
                throw invalid("cannot unpack " + items.size() + " values into " + targets.size() + " names");
            }
            for (int i = 0; i < items.size(); i++) {
                assign(targets.get(i), items.get(i), frame);
            }
        } else if (target instanceof Term.Attribute(var owner, var name)
                && evaluate(owner, frame) instanceof Attributes(var values)) {
            values.put(name, value);
        } else {
            throw invalid("only the attributes of a namespace can be assigned");
        }
    }

    private Object evaluate(Term term, Frame frame) {
        EvaluationGuard.checkpoint();
        return switch (term) {
            case Term.Literal(var value) -> value;
            case Term.Embedded(var text) ->
                JinjaTemplate.parseVariable(source.withText(text)).evaluate(variables);
            case Term.Name(var name) -> frame.find(name).orElseGet(() -> lookUp(name));
            case Term.Located located -> evaluateLocated(located, frame);
            case Term.Items(var items, var isTuple) ->
                isTuple ? new Tuple(evaluateAll(items, frame)) : markAsLiteral(evaluateAll(items, frame));
            case Term.Dictionary(var entries) -> {
                var map = new LinkedHashMap<Object, Object>();
                entries.forEach(entry ->
                        map.put(Values.asKey(evaluate(entry.getKey(), frame)), evaluate(entry.getValue(), frame)));
                yield markAsLiteral(map);
            }
            case Term.Unary(var operator, var operand) -> Operators.applyUnary(operator, evaluate(operand, frame));
            case Term.Binary binary -> evaluateBinary(binary, frame);
            case Term.Comparison comparison -> evaluateComparison(comparison, frame);
            case Term.Conditional(var condition, var then, var otherwise) ->
                evaluate(
                        isTrue(evaluate(condition, frame))
                                ? then
                                : otherwise.orElseThrow(() ->
                                        unsupported("an inline \"if\" without \"else\" whose result is not printed")),
                        frame);
            case Term.Attribute(var owner, var name) -> {
                var value = evaluate(owner, frame);
                yield Members.getAttribute(
                        Set.of("items", "values", "copy").contains(name) ? copyLiterals(value, false) : value, name);
            }
            case Term.Index(var owner, var key) -> Members.getItem(evaluate(owner, frame), evaluate(key, frame));
            case Term.Slice(var owner, var start, var stop, var step) ->
                Members.slice(
                        evaluate(owner, frame), evaluate(start, frame), evaluate(stop, frame), evaluate(step, frame));
            case Term.Call(var callee, var arguments) ->
                copyLiterals(call(evaluate(callee, frame), evaluateArguments(arguments, frame)), false);
            case Term.Filter(var input, var name, var arguments)
            when Set.of("default", "d").contains(name)
                    && arguments.positional().size() == 1
                    && arguments.named().isEmpty() -> {
                // An unused fallback may be something that only Ansible knows, such as a rare fact.
                var value = copyLiterals(evaluate(input, frame), false);
                yield value instanceof Undefined
                        ? Filters.applyFilter(
                                name, value, evaluateArguments(arguments, frame).map(each -> copyLiterals(each, false)))
                        : value;
            }
            case Term.Filter(var input, var name, var arguments) ->
                Filters.applyFilter(
                        name,
                        copyLiterals(evaluate(input, frame), false),
                        evaluateArguments(arguments, frame).map(value -> copyLiterals(value, false)));
            case Term.Test(var input, var name, var arguments) ->
                Filters.applyTest(name, evaluate(input, frame), evaluateArguments(arguments, frame));
            case Term.Unpacked(var items) -> toList(evaluate(items, frame));
            case Term.Capture(var body) -> capture(body, frame.enter());
        };
    }

    private Object evaluateLocated(Term.Located located, Frame frame) {
        try {
            if (++depth > MAX_DEPTH) {
                throw unsupported("nesting or recursion of more than " + MAX_DEPTH + " levels");
            }
            var outer = current;
            current = Optional.of(located.token());
            var value = evaluate(located.term(), frame);
            if (value instanceof String text) {
                Values.checkSize(text.length());
            }
            current = outer;
            return value instanceof Undefined(var failure) ? new Undefined(locate(failure, located.token())) : value;
        } catch (JinjaException e) {
            throw locate(e, located.token());
        } catch (ArithmeticException _) {
            throw locate(unsupported("a number of this size"), located.token());
        } catch (UnsupportedOperationException _) {
            throw locate(
                    unsupported(
                            "changing an argument of a macro, which ansible-core 2.19 ignores and earlier versions do"
                                    + " not,"),
                    located.token());
        } finally {
            depth--;
        }
    }

    /** Evaluates a term that becomes text. A missing else branch is empty here, but is not a string in other uses. */
    private Object evaluatePrinted(Term term, Frame frame) {
        return term instanceof Term.Conditional(var condition, var then, var otherwise)
                ? evaluatePrinted(
                        isTrue(evaluate(condition, frame)) ? then : otherwise.orElse(new Term.Literal("")), frame)
                : evaluate(term, frame);
    }

    private Object evaluateBinary(Term.Binary binary, Frame frame) {
        if (binary.operator().equals("~")) {
            return Operators.apply("~", evaluatePrinted(binary.left(), frame), evaluatePrinted(binary.right(), frame));
        }
        var left = evaluate(binary.left(), frame);
        if (binary.operator().equals("and") || binary.operator().equals("or")) {
            return isTrue(left) == binary.operator().equals("and") ? evaluate(binary.right(), frame) : left;
        }
        var right = evaluate(binary.right(), frame);
        var result = Operators.apply(binary.operator(), left, right);
        return literals.contains(left) && (literals.contains(right) || right instanceof Long)
                ? markAsLiteral(result)
                : result;
    }

    private Object evaluateComparison(Term.Comparison comparison, Frame frame) {
        var left = evaluate(comparison.first(), frame);
        for (var link : comparison.rest()) {
            var right = evaluate(link.getValue(), frame);
            if (!Operators.holds(link.getKey().text(), left, right)) {
                return false;
            }
            left = right;
        }
        return true;
    }

    private List<Object> evaluateAll(List<Term> terms, Frame frame) {
        var values = new ArrayList<Object>();
        for (var term : terms) {
            var value = evaluate(term, frame);
            values.addAll(term instanceof Term.Unpacked ? toList(value) : List.of(value));
        }
        return values;
    }

    private Arguments evaluateArguments(Term.ArgumentList arguments, Frame frame) {
        var positional = evaluateAll(arguments.positional(), frame);
        var named = new LinkedHashMap<String, Object>();
        arguments.named().forEach((name, term) -> named.put(name, evaluate(term, frame)));
        return new Arguments(positional, named);
    }

    private Object markAsLiteral(Object container) {
        literals.add(container);
        return container;
    }

    /** Ansible copies the lists and mappings that a template has created when it passes them on, but not variables. */
    private Object copyLiterals(Object value, boolean isReadOnly) {
        if (!literals.contains(value)) {
            return value;
        }
        if (value instanceof Map<?, ?> map) {
            var copy = new LinkedHashMap<>(LazyMap.transform(map, item -> copyLiterals(item, isReadOnly)));
            return isReadOnly ? Collections.unmodifiableMap(copy) : copy;
        }
        var copy = Values.mapItems(value, item -> copyLiterals(item, isReadOnly));
        return isReadOnly ? Collections.unmodifiableList(copy) : copy;
    }

    private Object call(Object callee, Arguments arguments) {
        return switch (callee) {
            case Callable(var body) ->
                arguments
                        .map(value -> copyLiterals(value, macros.contains(callee)))
                        .passTo("this function", body);
            case Undefined _ -> callee;
            default -> throw Values.createTypeError("a function", callee);
        };
    }

    /** Returns a private copy of a variable, because methods such as {@code append} must not affect other templates. */
    private Object lookUp(String name) {
        var copy = copies.get(name);
        if (copy == null) {
            var value = variables.apply(name);
            copy = value instanceof Undefined
                    ? GlobalFunctions.find(name, other -> Values.copy(variables.apply(other)))
                            .orElse(value)
                    : Values.copy(value);
            copies.put(name, copy);
        }
        return copy;
    }

    private JinjaException locate(JinjaException failure, Lexer.Token token) {
        return failure.position().isPresent()
                ? failure
                : failure.at(source.positionOf(token.offset(), token.text().length()));
    }
}
