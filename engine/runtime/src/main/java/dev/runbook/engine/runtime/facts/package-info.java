/** Gathers the facts that plans are based on. */
@NullMarked
package dev.runbook.engine.runtime.facts;

import org.jspecify.annotations.NullMarked;
