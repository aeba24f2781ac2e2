package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values that tasks supply to the steps under {@code finally}. Each text in a private value becomes a secret. */
public final class FinallyValues {
    private final Map<String, Object> variables = new HashMap<>();
    private final Set<String> privateNames = new HashSet<>();
    private final Map<String, SensitiveString> secrets = new HashMap<>();

    public void add(String name, Object value, boolean isPrivate) {
        variables.put(name, isPrivate ? conceal(value) : value);
        if (isPrivate) {
            privateNames.add(name);
        }
    }

    private Object conceal(Object value) {
        return switch (value) {
            case Map<?, ?> map -> LazyMap.transform(map, this::conceal);
            case List<?> items -> items.stream().map(this::conceal).toList();
            case String text
            when !text.isBlank() -> {
                var name = SecretText.DERIVED_PREFIX + "finally_" + secrets.size();
                secrets.put(name, new SensitiveString(text));
                yield JinjaValue.Secret.named(name, () -> text);
            }
            default -> value;
        };
    }

    public Map<String, Object> variables() {
        return Collections.unmodifiableMap(variables);
    }

    /** Returns the names of the variables that no stored plan may use, because only this object has their secrets. */
    public Set<String> privateNames() {
        return Collections.unmodifiableSet(privateNames);
    }

    /** Returns the secrets in the parts of the variables that have been read so far. */
    public Secrets secrets() {
        return new Secrets(secrets);
    }
}
