/** Tests that record runs on real fleets and replay them on simulated nodes. */
@NullMarked
package dev.runbook.cli.replay;

import org.jspecify.annotations.NullMarked;
