package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.SecretText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextEditTest {
    @Test
    void editsLinesInTheEncodingOfTheFile() {
        var none = Optional.<String>empty();
        var line = new LineEdit(true, SecretText.of("€"), Optional.of("é"), none, none, none, false, false);
        var content = new byte[] {(byte) 0xe8, '\n', (byte) 0xe9, '\n'};
        var windows = new PathAction.Edit(EncodedEdit.of(line, "cp1252"), PathAction.IfMissing.FAIL);
        var latin = new PathAction.Edit(EncodedEdit.of(line, "latin-1"), PathAction.IfMissing.FAIL);

        assertThat(windows.apply(content, "€")).containsExactly(0xe8, '\n', 0x80, '\n');
        assertThatThrownBy(() -> latin.apply(content, "€")).hasMessageContaining("not valid ISO-8859-1");
    }

    /** See https://github.com/ansible/ansible/issues/74365 and https://github.com/ansible/ansible/issues/20413. */
    @Test
    void addsTextWithLineBreaksOnce() {
        assertConverges(editLine(true, "a\n", Optional.empty()), "x\n", "x\na\n\n");
        assertConverges(editLine(true, "a\nb", Optional.empty()), "xa\nb\n", "xa\nb\na\nb\n");
        assertConverges(editLine(true, "a=1\nb", Optional.of("^a=")), "a=0\nx\n", "a=1\nb\nx\n");
        assertConverges(editLine(true, "a=1\n", Optional.of("^a=")), "a=1\na=0\n", "a=1\na=1\n");
    }

    @Test
    void removesTextWithLineBreaks() {
        assertConverges(editLine(false, "a\n", Optional.empty()), "a\nx\na", "x\n");
        assertConverges(editLine(false, "a\nb", Optional.empty()), "a\na\r\nb\r\nx\n", "a\nx\n");
    }

    /** See https://github.com/ansible/ansible/issues/85283 and https://github.com/ansible/ansible/issues/75009. */
    @Test
    void findsBlockAfterLineBreaksHaveChanged() {
        var edit = new BlockEdit(SecretText.of("a\nb"), "<", ">", Optional.empty(), Optional.empty(), true, true);
        assertConverges(edit, "\r\n<\r\nold\r\n>\r\nx\r\n", "\r\n<\r\na\r\nb\r\n>\r\n\r\nx\r\n");
        assertConverges(edit, "<\nold\n>", "<\na\nb\n>\n");
    }

    /** See https://github.com/vshulcz/deja-vu/issues/1701 for the same loss in another tool. */
    @ParameterizedTest
    @CsvSource({"< user,1", "user >,2", "> user <,1", "< old > user >,5", "< user < old >,1", "< old > user <,5"})
    void refusesMarkerWithoutPartner(String lines, int line) {
        var edit = new BlockEdit(SecretText.of("a"), "<", ">", Optional.empty(), Optional.empty(), false, false);
        assertThatThrownBy(() -> edit.apply(lines.replace(' ', '\n'), "a"))
                .hasMessageStartingWith("the marker in line " + line + " of the file has no partner");
    }

    @Test
    void refusesSecondBlock() {
        var edit = new BlockEdit(SecretText.of(""), "<", ">", Optional.empty(), Optional.empty(), false, false);
        assertThatThrownBy(() -> edit.apply("<\nold\n>\n<\nnew\n>\n", "")).hasMessageContaining("second block");
    }

    @Test
    void endsRegularExpressionThatBacktracksWithoutEnd() {
        var slow = Optional.of("(.*a){20}b");
        var line = SecretText.of("x");
        var none = Optional.<String>empty();
        for (var edit : List.of(
                editLine(true, "x", slow),
                editLine(false, "x", slow),
                new LineEdit(true, line, none, none, slow, none, false, false),
                new BlockEdit(line, "<", ">", slow, none, false, false))) {
            assertThatThrownBy(() -> ScopedValue.where(EvaluationGuard.CPU_LIMIT, Duration.ofMillis(50))
                            .call(() -> edit.apply("a".repeat(60), "x")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("the regular expression (.*a){20}b needs more than");
        }
    }

    private static LineEdit editLine(boolean isPresent, String line, Optional<String> regexp) {
        return new LineEdit(
                isPresent,
                SecretText.of(line),
                regexp,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false);
    }

    private static void assertConverges(TextEdit edit, String before, String after) {
        assertThat(edit.apply(before, edit.text().toString())).isEqualTo(after);
        assertThat(edit.apply(after, edit.text().toString())).isEqualTo(after);
    }
}
