package dev.runbook.engine.transport;

import dev.runbook.api.model.ActionResult;
import java.util.List;

/** The results of the actions that were started, in execution order. All results except the last are successes. */
public record BatchResult(List<ActionResult> results) {
    public BatchResult {
        results = List.copyOf(results);
    }
}
