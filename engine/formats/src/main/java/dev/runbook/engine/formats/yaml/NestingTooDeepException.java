package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.SourcePosition;

/** Thrown to abort parsing when YAML lists or mappings are nested too deeply. */
final class NestingTooDeepException extends RuntimeException {
    private final SourcePosition position;

    NestingTooDeepException(SourcePosition position) {
        super("maximum nesting depth exceeded at " + position);
        this.position = position;
    }

    SourcePosition position() {
        return position;
    }
}
