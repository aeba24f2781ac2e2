/** What steps share that work on one member after the other while the cluster serves, or that change its release. */
@NullMarked
package dev.runbook.steps.shared.rolling;

import org.jspecify.annotations.NullMarked;
