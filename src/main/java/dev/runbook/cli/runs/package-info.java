/**
 * Commands that list, resume, roll back and clean up earlier runs, and that unlock their hosts.
 *
 * <p>May depend on {@code apply}, because a revert is a new run, and on all dependencies of {@code apply}.
 */
@NullMarked
package dev.runbook.cli.runs;

import org.jspecify.annotations.NullMarked;
