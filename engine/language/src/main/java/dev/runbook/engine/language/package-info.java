/**
 * Loads a runbook, its inventories and the command-line values into validated records, or reports all errors in one
 * pass.
 *
 * <p>This package reads only local input files and never connects to hosts.
 */
@NullMarked
package dev.runbook.engine.language;

import org.jspecify.annotations.NullMarked;
