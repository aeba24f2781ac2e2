package dev.runbook.engine.language.bind;

import dev.runbook.api.model.SecretText;

/** Keeps the values that derive from hidden results out of the parameters that plans and journals store. */
public interface PrivateValues {
    /** Replaces a message that derives from a private value. */
    String HIDDEN_MESSAGE = "a value that comes from a task with `no_log` or from a private file";

    /** Returns a number that grows whenever an expression reads a private value. */
    int countPrivateReads();

    /** Replaces the literal parts of a text by named secrets. */
    SecretText protect(SecretText text);
}
