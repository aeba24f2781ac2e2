package dev.runbook.engine.formats.text;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The values of a run's secret inputs, by input name. The values exist only in memory. */
public record Secrets(Map<String, SensitiveString> values) {
    public static final Secrets NONE = new Secrets(Map.of());

    /** The minimum length for masking a line of a multi-line secret. Shorter lines would match unrelated output. */
    private static final int MIN_MASKED_LINE_LENGTH = 4;

    public Secrets {
        values = Map.copyOf(values);
    }

    /** Returns the secrets among a runbook's input values. */
    public static Secrets of(Map<String, Object> inputs) {
        var values = new HashMap<String, SensitiveString>();
        inputs.forEach((name, value) -> {
            if (value instanceof SensitiveString secret) {
                values.put(name, secret);
            }
        });
        return new Secrets(values);
    }

    /** Returns these secrets together with others, which win if a name is in both. */
    public Secrets with(Secrets others) {
        var all = new HashMap<>(values);
        all.putAll(others.values);
        return new Secrets(all);
    }

    /** Returns the secrets that have one of the given names. */
    public Secrets filterByName(Collection<String> names) {
        var selected = new HashMap<>(values);
        selected.keySet().retainAll(names);
        return new Secrets(selected);
    }

    /**
     * Replaces each reference to a secret input in the text with the secret's value.
     *
     * @throws IllegalArgumentException if a secret has no value
     */
    public String substituteSecretValues(SecretText text) {
        return text.parts().stream()
                .map(part -> part.secret() ? reveal(part.value()) : part.value())
                .collect(Collectors.joining());
    }

    private String reveal(String name) {
        var secret = values.get(name);
        if (secret == null) {
            throw new IllegalArgumentException("secret input " + name + " is not set");
        }
        return secret.reveal();
    }

    /**
     * Returns the strings to mask in output. They are sorted longest first, so that a secret that contains another
     * secret is masked completely. Each line of a secret is masked separately, because commands often indent or prefix
     * lines.
     */
    public List<String> listMaskedStrings() {
        return values.entrySet().stream()
                // A hidden task has ordinary text too, such as the value of LANG.
                .filter(entry -> !SecretText.isHiddenText(entry.getKey()))
                .map(Map.Entry::getValue)
                .map(secret ->
                        secret.reveal().strip().lines().map(String::strip).toList())
                .flatMap(lines ->
                        lines.stream().filter(line -> lines.size() == 1 || line.length() >= MIN_MASKED_LINE_LENGTH))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /** Replaces every secret in the text with {@link SecretMasker#MASK}. */
    public String mask(String text) {
        var masked = text;
        for (var secret : listMaskedStrings()) {
            masked = masked.replace(secret, SecretMasker.MASK);
        }
        return masked;
    }
}
