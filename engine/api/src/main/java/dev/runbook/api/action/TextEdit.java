package dev.runbook.api.action;

import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * A change to a part of a text file, for {@link PathAction#edit}. An implementation is a record with a {@link StoredName},
 * and is listed in {@code Plugin.storedTypes()}.
 *
 * <p>Plans and journals store the record, but never the file. The controller applies the edit to the content that the
 * file has when the action runs, so the edit also works after a command, from a saved plan, and on another controller.
 */
@StoredName("edit")
public interface TextEdit {
    /** Describes the edit in one line, starting with a verb. */
    String describe();

    /**
     * Returns the edited content. The result must depend only on the arguments and the record, and applying the edit to
     * its own result must change nothing.
     *
     * @param content the content of the file, which is empty for a new file
     * @param revealed the result of {@link #text}, with the values of its secrets
     * @throws IllegalArgumentException if the content cannot be edited. The user sees the message, so it must not quote
     *     the content.
     */
    String apply(String content, String revealed);

    /** Returns the part of the edit that may contain secrets. */
    default SecretText text() {
        return SecretText.of("");
    }

    /** Returns whether the edit puts {@link #text} into the file, and does not merely search for it. */
    default boolean writesText() {
        return true;
    }

    /** Returns the encoding of the file. A file that is not valid in this encoding is left unchanged, and the step fails. */
    default Charset charset() {
        return StandardCharsets.UTF_8;
    }
}
