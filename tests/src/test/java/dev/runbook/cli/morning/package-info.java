/** A generated test in which the old hosts return after a recovery, and an operator follows the printed advice. */
@NullMarked
package dev.runbook.cli.morning;

import org.jspecify.annotations.NullMarked;
