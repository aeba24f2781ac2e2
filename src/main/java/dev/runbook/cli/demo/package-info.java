/**
 * {@code runbook demo}: a backup and a restore on simulated nodes, or on containers if the module {@code demo} is on the
 * class path.
 */
@NullMarked
package dev.runbook.cli.demo;

import org.jspecify.annotations.NullMarked;
