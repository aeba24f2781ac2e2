package dev.runbook.api.model;

import java.util.Optional;

/**
 * A secret string that must never appear in command arguments, logs, journals, plans or exceptions. Call
 * {@link #reveal} only at the point of use.
 */
public final class SensitiveString {
    private final String text;
    private final Optional<String> inputName;

    public SensitiveString(String text) {
        this(text, Optional.empty());
    }

    private SensitiveString(String text, Optional<String> inputName) {
        this.text = text;
        this.inputName = inputName;
    }

    /**
     * Returns a copy of this secret that records which runbook input supplied it. Plans store the input's name instead
     * of the secret.
     */
    public SensitiveString withRunbookInputName(String name) {
        return new SensitiveString(text, Optional.of(name));
    }

    public Optional<String> runbookInputName() {
        return inputName;
    }

    public String reveal() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SensitiveString secret && secret.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return SecretMasker.MASK;
    }
}
