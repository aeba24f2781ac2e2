package dev.runbook.engine.jinja;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.engine.formats.yaml.YamlDocument;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a template that needs too much time or memory fails at its line. */
@Tag("slow")
class TemplateLimitsTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration NEVER = Duration.ofHours(1);

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        characters ; {% for i in range(1000) %}{{ 'x' * 16000000 }}{% endfor %}
        characters ; {{ ['x' * 16000000] * 1000 }}
        characters ; {{ ('x' * 100000) | replace('x', 'y' * 100000) }}
        characters ; {{ ('x\\n' * 100000) | indent(1000000) }}
        characters ; {{ ('x' * 100000) | regex_replace('x', 'y' * 100000) }}
        iterations ; {% set r = range(99999) %}{% for i in r %}{% for j in r if false %}{% endfor %}{% endfor %}
        100000     ; {{ range(1000) | product(range(1000), range(1000)) }}
        100000     ; {{ range(20) | permutations }}
        100000     ; {{ range(40) | combinations(20) }}
        memory     ; {% set all = [] %}{% for i in range(99999) %}{{ all.append(''.ljust(9000000)) }}{% endfor %}
        """)
    void rejectsTemplateThatGrows(String reason, String template) {
        var text = "first line\n" + template;

        assertRejected(NEVER, text, JinjaException.Kind.LIMIT, "t.j2:2:", reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{% macro f(n) %}{% if n %}{% set _ = f(n - 1) ~ f(n - 1) ~ f(n - 1) ~ f(n - 1) %}{% endif %}"
                        + "{% endmacro %}{{ f(14) }}",
                "{{ range(99999) | select('in', range(99999) | list) | list }}",
                "{{ ('a' * 60) is match('(.*a){20}b') }}",
                "{{ ('a' * 60) | regex_search('(.*a){20}b') }}",
                "{{ ('a' * 60) | regex_replace('(.*a){20}b', '') }}"
            })
    void rejectsTemplateThatDoesNotEnd(String template) {
        var text = "first line\n" + template;

        assertRejected(SHORT, text, JinjaException.Kind.LIMIT, "t.j2:2:", "CPU time");
    }

    @Test
    void doesNotCountTimeOfPasswordHashes() {
        var text = "{% for i in range(3) %}{{ 'x' | password_hash('sha512', 'salt') | length }} {% endfor %}";
        assertThat(render(text.replace("'salt'", "'salt', rounds=1000"))).isEqualTo("106 106 106 ");

        assertThat(ScopedValue.where(EvaluationGuard.CPU_LIMIT, Duration.ofMillis(100))
                        .call(() -> render(text)))
                .isEqualTo("108 108 108 ");
    }

    @Test
    void rejectsConditionWithTooManyBranches() {
        var text = "first line\n{% if 1 %}" + "{% elif 0 %}".repeat(501) + "{% endif %}";

        assertRejected(NEVER, text, JinjaException.Kind.UNSUPPORTED, "t.j2:2:", "branches");
    }

    @Test
    void limitsChainOfOperators() {
        assertThat(render("{{ 0" + " + 1".repeat(290) + " }}")).isEqualTo("290");

        var text = "first line\n{{ 0" + " + 1".repeat(301) + " }}";
        assertRejected(NEVER, text, JinjaException.Kind.UNSUPPORTED, "t.j2:2:", "300 levels");
    }

    @Test
    void acceptsTemplateWhoseLargeValuesAreTemporary() {
        assertThat(render("{% for i in range(70) %}{{ ''.ljust(9000000) == '' }}{% endfor %}"))
                .isEqualTo("False".repeat(70));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        1000002 ; {{ ('<' ~ 'line\\n' * 200000 ~ '>') | regex_search('<(.|\\n)*>') | length }}
        z       ; {{ ('<' ~ 'line\\n' * 200000 ~ 'z>') | regex_replace('<(\\\\s|\\\\S)+?>', '\\\\1') }}
        50002   ; {{ ('<' ~ 'line\\n' * 10000 ~ '>') | regex_search('<(.|\\r?\\n)*>') | length }}
        20000   ; {{ range(40000) | map('string') | unique | difference(range(20000) | map('string')) | length }}
        """)
    void acceptsLargeValues(String expected, String template) {
        assertThat(render(template)).isEqualTo(expected);
    }

    private static void assertRejected(
            Duration cpuLimit, String text, JinjaException.Kind kind, String position, String reason) {
        assertThatThrownBy(() ->
                        ScopedValue.where(EvaluationGuard.CPU_LIMIT, cpuLimit).call(() -> render(text)))
                .isInstanceOfSatisfying(JinjaException.class, error -> {
                    assertThat(error.reason()).contains(reason);
                    assertThat(error.kind()).isEqualTo(kind);
                    assertThat(error.position().orElseThrow().toString()).contains(position);
                });
    }

    private static String render(String text) {
        return JinjaTemplate.parseFile(YamlDocument.createStringScalar("t.j2", text))
                .render(JinjaValue.Undefined::of)
                .findPlainText()
                .orElseThrow();
    }
}
