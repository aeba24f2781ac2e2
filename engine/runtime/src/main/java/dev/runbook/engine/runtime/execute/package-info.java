/** Executes plans: locks the hosts, records and runs each step, and then commits or rolls back the run. */
@NullMarked
package dev.runbook.engine.runtime.execute;

import org.jspecify.annotations.NullMarked;
