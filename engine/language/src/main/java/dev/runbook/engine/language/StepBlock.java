package dev.runbook.engine.language;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.OptionalInt;

/**
 * A group of consecutive steps, written as {@code block} or {@code include}. Blocks are flattened when the runbook is
 * loaded, and each step lists the blocks that enclose it.
 *
 * @param number distinguishes the blocks of a runbook
 * @param hosts the hosts of the steps in the block that do not specify their own
 * @param serial the number of hosts in each batch, or empty if all hosts run the block together
 */
public record StepBlock(int number, HostPattern hosts, OptionalInt serial, SourcePosition position) {}
