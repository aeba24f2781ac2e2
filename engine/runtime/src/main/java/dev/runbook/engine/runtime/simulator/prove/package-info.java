/** Runs a plan in failure scenarios on simulated hosts. This package never prints or contacts a real host. */
@NullMarked
package dev.runbook.engine.runtime.simulator.prove;

import org.jspecify.annotations.NullMarked;
