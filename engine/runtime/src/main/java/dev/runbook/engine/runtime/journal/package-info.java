/**
 * The write-ahead journal of a run, and the pure function that computes the run's state from the journal.
 *
 * <p>Only the file-based journal accesses the disk.
 */
@NullMarked
package dev.runbook.engine.runtime.journal;

import org.jspecify.annotations.NullMarked;
