/** Chains the runs that one request needs. This package uses {@code Engine}, as any other caller does. */
@NullMarked
package dev.runbook.engine.controller.sequence;

import org.jspecify.annotations.NullMarked;
