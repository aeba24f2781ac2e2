/** Fixtures for tests that run the engine with the installed plugins. */
@NullMarked
package dev.runbook.engine.controller.testing;

import org.jspecify.annotations.NullMarked;
