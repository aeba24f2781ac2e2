/**
 * The {@code runbook plan} and {@code runbook apply} commands, which prepare, confirm and execute a plan, and store the
 * run.
 *
 * <p>May depend on the options, terminal and inventory packages, the snapshot diff view, and the engine.
 */
@NullMarked
package dev.runbook.cli.apply;

import org.jspecify.annotations.NullMarked;
