/**
 * The Jinja of a runbook, which is checked when the runbook is loaded and evaluated during planning.
 *
 * <p>This package does not depend on steps or their parameters.
 */
@NullMarked
package dev.runbook.engine.language.expression;

import org.jspecify.annotations.NullMarked;
