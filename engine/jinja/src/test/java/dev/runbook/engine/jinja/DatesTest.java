package dev.runbook.engine.jinja;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.formats.yaml.YamlDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected results are those of Python's {@code datetime.strptime}. */
class DatesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        202501020304.05              | %Y%m%d%H%M.%S           | 2025-01-02 03:04:05
        01022025                     | %d%m%Y                  | 2025-02-01 00:00:00
        mon SEP  9 7:08:09 utc 2027  | %a %b %d %H:%M:%S %Z %Y | 2027-09-09 07:08:09
        2025-1- 5t3.25               | %Y-%m-%dT%S.%f          | 2025-01-05 00:00:03.250000
        [13]                         | [%H]                    | 1900-01-01 13:00:00
        20250102030405123            | %Y%m%d%H%M%S%f          | 2025-01-02 03:04:05.123000
        """)
    void parsesAsPythonDoes(String text, String format, String expected) {
        assertThat(parse(text, format)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2025-02-29, %Y-%m-%d", "24:00, %H:%M", "25-01, %Y-%m", "2025 CET, %Y %Z", "2025x, %Y"})
    void refusesWhatPythonRefuses(String text, String format) {
        assertThatThrownBy(() -> parse(text, format))
                .isInstanceOfSatisfying(
                        JinjaException.class,
                        error -> assertThat(error.reason()).contains(format));
    }

    private static String parse(String text, String format) {
        var template = "{{ '" + text + "' | to_datetime('" + format + "') | string }}";
        return JinjaTemplate.parseFile(YamlDocument.createStringScalar("t.j2", template))
                .render(JinjaValue.Undefined::of)
                .findPlainText()
                .orElseThrow();
    }
}
