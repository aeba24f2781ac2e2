package dev.runbook.steps.certificates;

import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.StoredName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Replaces one certificate in a file that may also contain a private key, such as a kubeconfig.
 *
 * @param current the certificate exactly as the file has it
 */
@StoredName("edit.certificate")
public record CertificateReplacement(String path, String current, String renewed) implements TextEdit {
    @Override
    public String describe() {
        return "install the renewed certificate";
    }

    @Override
    public Charset charset() {
        return StandardCharsets.ISO_8859_1;
    }

    @Override
    public String apply(String content, String revealed) {
        int start = content.indexOf(current);
        if (start < 0 && !content.contains(renewed)) {
            throw new IllegalArgumentException(path + " has changed since the plan was created");
        }
        return start < 0
                ? content
                : content.substring(0, start) + renewed + content.substring(start + current.length());
    }
}
