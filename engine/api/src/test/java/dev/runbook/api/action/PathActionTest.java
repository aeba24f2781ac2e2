package dev.runbook.api.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class PathActionTest {
    private record SampleEdit(Charset charset, UnaryOperator<String> change) implements TextEdit {
        @Override
        public String describe() {
            return "change";
        }

        @Override
        public String apply(String content, String revealed) {
            return change.apply(content);
        }
    }

    private static byte[] edit(byte[] content, UnaryOperator<String> change) {
        var edit = new SampleEdit(StandardCharsets.ISO_8859_1, change);
        return new PathAction.Edit(edit, PathAction.IfMissing.FAIL).apply(content, "");
    }

    @Test
    void keepsModeWhenOwnerIsAdded() {
        var owner = RequestedFileAttributes.parse(Optional.empty(), Optional.of("app"), Optional.empty());
        assertThat(PathAction.write("/a", SecretText.of(""))
                        .withMode("0600")
                        .withAttributes(owner)
                        .describe())
                .isEqualTo("write /a (mode 0600, owner app)");
        var mode = RequestedFileAttributes.NONE.withMode(Optional.of("0700"));
        assertThat(PathAction.directory("/a")
                        .withAttributes(owner)
                        .withAttributes(mode)
                        .describe())
                .endsWith("(mode 0700, owner app)");
    }

    @Test
    void refusesEmptyNameAndOptionsWithoutEffect() {
        for (var change : List.<ThrowingCallable>of(
                () -> PathAction.remove("/sites/"),
                () -> PathAction.link("/sites/.", "a"),
                () -> PathAction.link("/a", "b").keepingExisting(true),
                () -> PathAction.link("/a", "b").withMode("0600"),
                () -> PathAction.directory("/a").keepingExisting(true),
                () -> PathAction.install("/work/a", "/a").keepingExisting(true),
                () -> PathAction.remove("/a").retainingOriginalAt("/work/a"),
                () -> PathAction.remove("/a").expecting(WriteOptions.MISSING),
                () -> PathAction.remove("/a").validatedBy(Optional.of("true %s")))) {
            assertThatIllegalArgumentException().isThrownBy(change);
        }
    }

    @Test
    void hidesMessageOfLibraryThatQuotesTheFile() {
        var content = "db://app:correct horse@db".getBytes(StandardCharsets.UTF_8);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit(content, text -> URI.create(text).toString()))
                .withMessage("the edit threw java.lang.IllegalArgumentException")
                .withNoCause();
    }

    @Test
    void refusesTextThatTheEncodingWouldDamage() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit(new byte[0], _ -> "\u0141"))
                .withMessage("the file or its new text is not valid ISO-8859-1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> edit("a=1".getBytes(StandardCharsets.UTF_16), text -> text))
                .withMessageContaining("UTF-16");
    }
}
