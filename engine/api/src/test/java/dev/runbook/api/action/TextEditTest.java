package dev.runbook.api.action;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SecretText;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TextEditTest {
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
        assertThat(edit.predictText(before)).contains(after);
        assertThat(edit.predictText(after)).contains(after);
    }
}
