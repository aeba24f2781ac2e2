package dev.runbook.engine.runtime.facts;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Sha256;

/** The content of a text file on a host, with the owner and mode needed to restore the file. */
public record FileFacts(String path, String text, PathAttributes attributes) {
    public String sha256() {
        return Sha256.hashText(text);
    }
}
