package dev.runbook.system;

import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Applies an edit that expects UTF-8 to a file in another encoding.
 *
 * @param encoding the Java name of the file's encoding
 */
@StoredName("edit.encoded")
public record EncodedEdit(TextEdit edit, String encoding) implements TextEdit {
    /** Adapts an edit to the parameter {@code encoding} of its step. */
    static TextEdit of(TextEdit edit, String encoding) {
        var charset = Encodings.findCharset(encoding);
        return charset.isPresent() ? new EncodedEdit(edit, charset.get()) : edit;
    }

    @Override
    public String describe() {
        return edit.describe() + ", in " + encoding;
    }

    @Override
    public String apply(String content, String revealed) {
        var edited = edit.apply(new String(content.getBytes(StandardCharsets.UTF_8), edit.charset()), revealed);
        return new String(edited.getBytes(edit.charset()), StandardCharsets.UTF_8);
    }

    @Override
    public SecretText text() {
        return edit.text();
    }

    @Override
    public boolean writesText() {
        return edit.writesText();
    }

    @Override
    public Charset charset() {
        return Charset.forName(encoding);
    }
}
