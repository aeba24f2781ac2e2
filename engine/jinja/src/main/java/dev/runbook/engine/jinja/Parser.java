package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.JinjaType.STRING;
import static dev.runbook.engine.jinja.Values.NONE;

import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import dev.runbook.engine.jinja.Lexer.Kind;
import dev.runbook.engine.jinja.Lexer.Token;
import dev.runbook.engine.jinja.Term.ArgumentList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses the grammar of Jinja 3.1 by recursive descent. */
final class Parser {
    /** The arithmetic operators by ascending precedence. Unlike in Python, all of them associate to the left. */
    private static final List<List<String>> ARITHMETIC =
            List.of(List.of("+", "-"), List.of("~"), List.of("*", "/", "//", "%"), List.of("**"));

    private static final int MAX_DEPTH = 60;
    private static final int MAX_BRANCHES = 500;
    private static final Term OMITTED = new Term.Literal(NONE);

    private final Scalar source;
    private final List<Token> tokens;
    private int index;
    private int depth;
    private int loops;

    Parser(Scalar source, List<Token> tokens) {
        this.source = source;
        this.tokens = tokens;
    }

    /** Parses statements up to the name of one of the given tags, or up to the end if there are none. */
    List<Statement> parseBody(String... endTags) {
        var opening = tokens.get(Math.max(0, index - 1));
        var body = new ArrayList<Statement>();
        while (peek().kind() != Kind.END) {
            var token = next();
            if (token.kind() == Kind.TEXT) {
                body.add(new Statement.Output(new Term.Literal(token.text())));
            } else if (token.text().equals("{{")) {
                body.add(new Statement.Located(peek(), new Statement.Output(parseTuple(this::parseExpression))));
                expect("}}");
            } else if (isAt(endTags)) {
                return body;
            } else {
                body.add(new Statement.Located(peek(), descend(this::parseStatement)));
                expect("%}");
            }
        }
        if (endTags.length > 0) {
            throw locate(invalid("the block is not closed with {% " + endTags[0] + " %}"), opening);
        }
        return body;
    }

    private Statement parseStatement() {
        var tag = next();
        return switch (tag.text()) {
            case "if" -> parseIf(1);
            case "for" -> parseFor();
            case "set" -> parseSet();
            case "with" -> parseWith();
            case "macro" -> parseMacro();
            case "filter" -> {
                var body = new ArrayList<Statement>();
                var filtered = parseFilters(parseFilter(new Term.Capture(body)));
                body.addAll(parseBlock("endfilter"));
                yield new Statement.Output(filtered);
            }
            case "block" -> {
                // Without "extends", a block prints its body. It sees the variables of a loop only if it is scoped.
                var name = expectName();
                if (loops > 0 && !isAt("scoped")) {
                    throw locate(unsupported("a block in a loop without \"scoped\""), tag);
                }
                accept("scoped");
                var body = parseBlock("endblock");
                accept(name);
                yield new Statement.With(List.of(), body);
            }
            case "include" -> parseInclude();
            case "import" -> parseImport();
            case "from" -> parseFromImport();
            case "extends", "call", "autoescape", "print", "do", "break", "continue" ->
                throw locate(unsupported("the tag {% " + tag.text() + " %}"), tag);
            default -> throw locate(invalid("unexpected tag \"" + tag.text() + "\""), tag);
        };
    }

    private List<Statement> parseBranch(String... endTags) {
        accept(":");
        expect("%}");
        return parseBody(endTags);
    }

    private List<Statement> parseBlock(String endTag) {
        var body = parseBranch(endTag);
        expect(endTag);
        return body;
    }

    private List<Statement> parseElse(String endTag) {
        return next().text().equals("else") ? parseBlock(endTag) : List.of();
    }

    private Statement parseIf(int branch) {
        if (branch > MAX_BRANCHES) {
            throw locate(unsupported("an \"if\" with more than " + MAX_BRANCHES + " branches"), peek());
        }
        var condition = parseTuple(this::parseOr);
        var then = parseBranch("endif", "elif", "else");
        return new Statement.If(
                condition,
                then,
                isAt("elif") ? List.of(new Statement.Located(next(), parseIf(branch + 1))) : parseElse("endif"));
    }

    private Statement parseFor() {
        var target = parseTuple(this::parseTarget);
        expect("in");
        var items = parseTuple(this::parseOr);
        var condition = accept("if") ? parseExpression() : new Term.Literal(true);
        if (isAt("recursive")) {
            throw locate(unsupported("a recursive loop"), peek());
        }
        loops++;
        var body = parseBranch("endfor", "else");
        loops--;
        return new Statement.For(target, items, condition, body, parseElse("endfor"));
    }

    private Statement parseSet() {
        var target = parseTuple(this::parseTarget);
        if (accept("=")) {
            return new Statement.Assignment(target, parseTuple(this::parseExpression));
        }
        var body = new ArrayList<Statement>();
        var value = parseFilters(new Term.Capture(body));
        body.addAll(parseBlock("endset"));
        return new Statement.Assignment(target, value);
    }

    private Statement parseInclude() {
        var names = parseExpression();
        boolean mayBeMissing = accept("ignore");
        if (mayBeMissing) {
            expect("missing");
        }
        return new Statement.Include(names, mayBeMissing, parseContext(true));
    }

    private Statement parseImport() {
        var name = parseExpression();
        expect("as");
        return new Statement.Import(name, Map.of(expectName(), Optional.empty()), parseContext(false));
    }

    private Statement parseFromImport() {
        var name = parseExpression();
        expect("import");
        var members = new LinkedHashMap<String, Optional<String>>();
        do {
            if (peek().text().startsWith("_")) {
                throw locate(invalid("a name that starts with an underscore cannot be imported"), peek());
            }
            var member = expectName();
            members.put(accept("as") ? expectName() : member, Optional.of(member));
        } while (accept(",") && !isAt("with", "without"));
        return new Statement.Import(name, members, parseContext(false));
    }

    /** Parses an optional {@code with context} or {@code without context}. */
    private boolean parseContext(boolean fallback) {
        if (!isAt("with", "without")) {
            return fallback;
        }
        boolean hasContext = next().text().equals("with");
        expect("context");
        return hasContext;
    }

    private Statement parseWith() {
        var assignments = new ArrayList<Statement.Assignment>();
        while (!isAt("%}")) {
            var target = parseTarget();
            expect("=");
            assignments.add(new Statement.Assignment(target, parseExpression()));
            accept(",");
        }
        return new Statement.With(assignments, parseBlock("endwith"));
    }

    private Statement parseMacro() {
        var name = expectName();
        var parameters = new LinkedHashMap<String, Term>();
        expect("(");
        parseSeparated(")", () -> {
            var parameter = expectName();
            parameters.put(
                    parameter,
                    accept("=")
                            ? parseExpression()
                            : new Term.Literal(Undefined.of("parameter \"" + parameter + "\"")));
        });
        return new Statement.Macro(name, parameters, parseBlock("endmacro"));
    }

    private Term parseTarget() {
        if (accept("(")) {
            var inner = descend(() -> parseTuple(this::parseTarget));
            expect(")");
            return inner;
        }
        var name = new Term.Name(expectName());
        return accept(".") ? new Term.Attribute(name, expectName()) : name;
    }

    private Term parseTuple(Supplier<Term> item) {
        var first = item.get();
        if (!isAt(",")) {
            return first;
        }
        var items = new ArrayList<>(List.of(first));
        while (accept(",") && !isAt(")", "}}", "%}")) {
            items.add(item.get());
        }
        return new Term.Items(items, true);
    }

    private Term parseExpression() {
        var term = descend(this::parseOr);
        while (accept("if")) {

            term = new Term.Conditional(
                    parseOr(), term, accept("else") ? Optional.of(descend(this::parseExpression)) : Optional.empty());
        }
        return term;
    }

    private Term parseOr() {
        return parseBinary(List.of("or"), () -> parseBinary(List.of("and"), this::parseNot));
    }

    private Term parseBinary(List<String> operators, Supplier<Term> operand) {
        var term = operand.get();
        while (operators.stream().anyMatch(this::isAt)) {
            var operator = next();
            term = new Term.Located(operator, new Term.Binary(operator.text(), term, operand.get()));
        }
        return term;
    }

    private Term parseNot() {
        if (accept("not")) {
            return new Term.Unary("not", descend(this::parseNot));
        }
        var first = parseArithmetic(0);
        var rest = new ArrayList<Map.Entry<Token, Term>>();
        while (isAt("==", "!=", "<", "<=", ">", ">=", "in", "not")) {
            var operator = next();
            if (operator.text().equals("not")) {
                expect("in");
                operator = new Token(operator.kind(), "not in", operator.offset());
            }
            rest.add(Map.entry(operator, parseArithmetic(0)));
        }
        return rest.isEmpty() ? first : new Term.Comparison(first, rest);
    }

    private Term parseArithmetic(int level) {
        return level == ARITHMETIC.size()
                ? parseFilters(parseUnary())
                : parseBinary(ARITHMETIC.get(level), () -> parseArithmetic(level + 1));
    }

    private Term parseUnary() {
        return isAt("-", "+") ? new Term.Unary(next().text(), descend(this::parseUnary)) : parsePostfix(parsePrimary());
    }

    private Term parsePrimary() {
        var token = next();
        return switch (token.kind()) {
            case NAME ->
                switch (token.text()) {
                    case "true", "True" -> new Term.Literal(true);
                    case "false", "False" -> new Term.Literal(false);
                    case "none", "None" -> new Term.Literal(NONE);
                    default -> new Term.Located(token, new Term.Name(token.text()));
                };
            case STRING -> {
                var text = new StringBuilder(token.text());
                while (peek().kind() == Kind.STRING) {
                    text.append(next().text());
                }
                yield new Term.Literal(text.toString());
            }
            case NUMBER -> new Term.Literal(parseNumber(token));
            case SYMBOL, TEXT, END -> parseBrackets(token);
        };
    }

    private Object parseNumber(Token token) {
        var digits = token.text().replace("_", "");
        if (digits.matches("\\d+[.eE].*")) {
            return Double.parseDouble(digits);
        }
        if (digits.matches("0+[1-9]\\d*")) {
            throw locate(invalid("a number cannot start with 0"), token);
        }
        int radix = digits.startsWith("0x") ? 16 : digits.startsWith("0o") ? 8 : digits.startsWith("0b") ? 2 : 10;
        try {
            return Long.parseLong(digits.substring(radix == 10 ? 0 : 2), radix);
        } catch (NumberFormatException _) {
            throw locate(unsupported("the number " + digits), token);
        }
    }

    private Term parseBrackets(Token opening) {
        return switch (opening.text()) {
            case "(" -> {
                var inner = isAt(")") ? new Term.Items(List.of(), true) : parseTuple(this::parseExpression);
                expect(")");
                yield inner;
            }
            case "[" -> {
                var items = new ArrayList<Term>();
                parseSeparated("]", () -> items.add(parseExpression()));
                yield new Term.Items(items, false);
            }
            case "{" -> {
                var entries = new ArrayList<Map.Entry<Term, Term>>();
                parseSeparated("}", () -> {
                    var key = parseExpression();
                    expect(":");
                    entries.add(Map.entry(key, parseExpression()));
                });
                yield new Term.Dictionary(entries);
            }
            case "*", "**" -> throw locate(unsupported("argument unpacking with " + opening.text()), opening);
            default -> throw createSyntaxError("an expression", opening);
        };
    }

    private Term parsePostfix(Term primary) {
        var term = primary;
        while (isAt(".", "[", "(")) {
            if (accept(".")) {
                term = new Term.Located(
                        peek(),
                        peek().kind() == Kind.NUMBER
                                ? new Term.Index(term, parsePrimary())
                                : new Term.Attribute(term, expectName()));
            } else if (accept("[")) {
                term = new Term.Located(peek(), parseSubscript(term));
                expect("]");
            } else {
                term = new Term.Located(tokens.get(index - 1), EmbeddedTemplates.createCall(term, parseArguments()));
            }
        }
        return term;
    }

    private Term parseSubscript(Term owner) {
        var start = isAt(":") ? OMITTED : parseExpression();
        if (!accept(":")) {
            return new Term.Index(owner, start);
        }
        var stop = isAt(":", "]") ? OMITTED : parseExpression();
        return new Term.Slice(owner, start, stop, accept(":") && !isAt("]") ? parseExpression() : OMITTED);
    }

    private Term parseFilters(Term input) {
        var term = input;
        while (isAt("|", "is")) {
            term = next().text().equals("|") ? parseFilter(term) : parseTest(term);
        }
        return term;
    }

    private Term parseFilter(Term input) {
        return new Term.Located(peek(), new Term.Filter(input, parseDottedName(), parseArguments()));
    }

    private Term parseTest(Term input) {
        boolean isNegated = accept("not");
        var token = peek();
        var name = parseDottedName();
        boolean hasBareArgument = isAt("[", "{") || (peek().kind() != Kind.SYMBOL && !isAt("else", "or", "and"));
        var arguments =
                hasBareArgument ? new ArgumentList(List.of(parsePostfix(parsePrimary())), Map.of()) : parseArguments();
        var test = new Term.Located(token, new Term.Test(input, name, arguments));
        return isNegated ? new Term.Unary("not", test) : test;
    }

    private String parseDottedName() {
        var name = new StringBuilder(expectName());
        while (accept(".")) {
            name.append('.').append(expectName());
        }
        return name.toString();
    }

    private ArgumentList parseArguments() {
        if (!accept("(")) {
            return ArgumentList.EMPTY;
        }
        var positional = new ArrayList<Term>();
        var named = new LinkedHashMap<String, Term>();
        parseSeparated(")", () -> {
            if (peek().kind() == Kind.NAME && matches(tokens.get(index + 1), "=")) {
                var name = expectName();
                expect("=");
                if (named.put(name, parseExpression()) != null) {
                    throw locate(invalid("the argument \"" + name + "\" is repeated"), tokens.get(index - 1));
                }
            } else if (accept("*")) {
                positional.add(new Term.Unpacked(parseExpression()));
            } else {
                positional.add(parseExpression());
            }
        });
        return new ArgumentList(positional, named);
    }

    private void parseSeparated(String closing, Runnable item) {
        while (!isAt(closing)) {
            item.run();
            if (!accept(",")) {
                break;
            }
        }
        expect(closing);
    }

    private <T> T descend(Supplier<T> rule) {
        if (++depth > MAX_DEPTH) {
            throw locate(unsupported("nesting of more than " + MAX_DEPTH + " levels"), peek());
        }
        var result = rule.get();
        depth--;
        return result;
    }

    private Token peek() {
        return tokens.get(index);
    }

    private Token next() {
        return tokens.get(index++);
    }

    private boolean isAt(String... texts) {
        return matches(peek(), texts);
    }

    private static boolean matches(Token token, String... texts) {
        return (token.kind() == Kind.NAME || token.kind() == Kind.SYMBOL)
                && Arrays.asList(texts).contains(token.text());
    }

    private boolean accept(String text) {
        boolean isFound = isAt(text);
        if (isFound) {
            index++;
        }
        return isFound;
    }

    private void expect(String text) {
        if (!accept(text)) {
            throw createSyntaxError(text.equals("}}") ? "the end of the expression" : "\"" + text + "\"", peek());
        }
    }

    private String expectName() {
        if (peek().kind() != Kind.NAME) {
            throw createSyntaxError("a name", peek());
        }
        return next().text();
    }

    private JinjaException createSyntaxError(String expected, Token found) {
        var actual = found.kind() == Kind.STRING
                ? "a string"
                : found.text().equals("}}") ? "the end of the expression" : "\"" + found.text() + "\"";
        return locate(invalid("expected " + expected + ", not " + actual), found);
    }

    private JinjaException locate(JinjaException failure, Token token) {
        return failure.at(source.positionOf(token.offset(), token.text().length()));
    }
}
