/** Renders problems and plans as text for the terminal and for reports. Rendering has no side effects. */
@NullMarked
package dev.runbook.engine.runtime.text;

import org.jspecify.annotations.NullMarked;
