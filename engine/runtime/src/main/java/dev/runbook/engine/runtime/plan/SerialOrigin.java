package dev.runbook.engine.runtime.plan;

import java.util.List;
import java.util.Optional;

/**
 * The step of a {@code serial} block from which a planned step was expanded. Reports use it to show the block once.
 *
 * @param block the position of the block's first step in the runbook
 * @param batch the hosts of the batch
 * @param position the position of the step in the runbook
 * @param name the name of the step, without its batch
 * @param delegatedFor the host for which a delegate runs the step
 */
public record SerialOrigin(int block, List<String> batch, int position, String name, Optional<String> delegatedFor) {
    public SerialOrigin {
        batch = List.copyOf(batch);
    }
}
