/**
 * Models and renders what each host of a run is currently doing, based on the run's events and the progress reports
 * between them.
 *
 * <p>This package starts no threads and prints nothing. {@code cli.terminal} draws its output.
 */
@NullMarked
package dev.runbook.engine.controller.reports.live;

import org.jspecify.annotations.NullMarked;
