package dev.runbook.engine.controller;

import dev.runbook.engine.runtime.execute.RunOutcome;
import java.util.List;

/**
 * The result of applying, resuming or rolling back a run.
 *
 * @param run the ID of the run
 * @param lockedHosts the hosts that are still locked, because the run is unfinished or a host did not respond
 * @param supersededRuns the earlier runs that this run has replaced. They remain unfinished on hosts that are down.
 */
public record RunResult(String run, RunOutcome outcome, List<String> lockedHosts, List<String> supersededRuns) {}
