package dev.runbook.engine.transport;

import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Replaces the first occurrence of an ASCII text in an existing text file. Unlike other edits, this edit runs on the host,
 * so the rest of the file, such as the private key in a kubeconfig, never reaches the controller.
 */
@StoredName("edit.replace-on-host")
public record HostSideReplacement(String description, String current, String replacement) implements TextEdit {
    @Override
    public String describe() {
        return description;
    }

    @Override
    public Charset charset() {
        return StandardCharsets.ISO_8859_1;
    }

    /** Returns the result of {@code rb_replace_text}, for predictions and simulated hosts. */
    @Override
    public String apply(String content, String revealed) {
        int start = content.indexOf(current);
        if (start < 0 && !content.contains(replacement)) {
            throw new IllegalArgumentException("the file has changed since the plan was created");
        }
        return start < 0
                ? content
                : content.substring(0, start) + replacement + content.substring(start + current.length());
    }
}
