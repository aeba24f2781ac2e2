/**
 * Tests of recovery from quorum loss on real fleets.
 *
 * <p>May depend on the CLI under test and the test support classes.
 */
@NullMarked
package dev.runbook.cli.salvage;

import org.jspecify.annotations.NullMarked;
