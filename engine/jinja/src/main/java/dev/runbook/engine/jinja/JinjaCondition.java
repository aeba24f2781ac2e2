package dev.runbook.engine.jinja;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.model.TextParseException;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.jinja.TemplateChecker.Binding;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * A condition over measured values, which is checked before the values are known. In addition to Jinja, it has the
 * function {@code duration}, as in {@code latency < duration("25ms")}.
 */
public final class JinjaCondition {
    static final String DURATION_HINT = "specify a duration in the form duration(\"25ms\")";

    private static final String DURATION = "duration";
    private static final JinjaValue.Callable PARSE_DURATION =
            new JinjaValue.Callable(arguments -> Durations.parse(Values.asString(arguments.take("text")))
                    .orElseThrow(() -> JinjaException.invalid("invalid duration format")));

    private final JinjaTemplate template;
    private final List<String> names;

    private JinjaCondition(JinjaTemplate template, List<String> names) {
        this.template = template;
        this.names = names;
    }

    /**
     * Parses a condition and checks its names and types. The condition is also evaluated once, to catch errors such as
     * {@code duration("25")}.
     *
     * @param samples a sample value for each available variable: a Long, a Double or a Duration
     * @throws TextParseException if the text is not a valid condition over these variables
     */
    public static JinjaCondition parse(String text, Map<String, Object> samples) {
        var source = YamlDocument.createStringScalar("condition", text);
        var names = new LinkedHashSet<String>();
        try {
            var template = JinjaTemplate.parseCondition(source);
            var type = template.check(
                    use -> {
                        var name = use.path().getFirst();
                        if (use.isCalled()) {
                            return name.equals(DURATION) ? new Binding(1, JinjaType.DURATION) : Binding.NONE;
                        }
                        var sample = samples.get(name);
                        if (sample == null) {
                            throw reject(
                                    text,
                                    use.position(),
                                    "unknown variable \"" + name + "\"",
                                    SpellingSuggester.buildHint(name, samples.keySet()));
                        }
                        names.add(name);
                        return new Binding(1, JinjaType.of(sample));
                    },
                    problem -> {
                        var where = (Problem.ProblemLocation.FileLocation) problem.where();
                        throw reject(text, where.position(), problem.summary(), problem.next());
                    },
                    true);
            if (names.isEmpty()) {
                throw reject(
                        text,
                        source.position(),
                        "the expression always has the same result, because it does not use any of the available"
                                + " variables",
                        SpellingSuggester.buildHint("", samples.keySet()));
            }
            if (type != JinjaType.BOOLEAN) {
                throw reject(
                        text,
                        source.position(),
                        "the expression is not a comparison",
                        "add a comparison, such as a < b");
            }
            var condition = new JinjaCondition(template, List.copyOf(names));
            var _ = condition.evaluate(samples);
            return condition;
        } catch (JinjaException e) {
            throw reject(
                    text,
                    e.position().orElse(source.position()),
                    e.reason(),
                    e.reason().contains(DURATION) ? DURATION_HINT : JinjaTemplate.SYNTAX_HINT);
        }
    }

    private static TextParseException reject(String text, SourcePosition at, String summary, String hint) {
        int lineStart = text.lines()
                .limit(at.line() - 1L)
                .mapToInt(line -> line.length() + 1)
                .sum();
        return new TextParseException(text, lineStart + at.column() - 1, at.length(), summary, hint);
    }

    /** Returns the variables that the condition uses, in order of appearance. */
    public List<String> variableNames() {
        return names;
    }

    /** Evaluates the condition, given the values of all variables that it uses. Throws {@link JinjaException}. */
    public boolean evaluate(Map<String, ?> values) {
        return template.evaluate(name -> name.equals(DURATION) ? PARSE_DURATION : LazyMap.lookUp(values, name))
                .equals(true);
    }
}
