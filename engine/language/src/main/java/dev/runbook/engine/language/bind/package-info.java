/**
 * Binds YAML to the parameter record of a step type. Literal values are validated when the runbook is loaded, and
 * expressions are evaluated later for each host.
 *
 * <p>This package does not depend on the runbook file format.
 */
@NullMarked
package dev.runbook.engine.language.bind;

import org.jspecify.annotations.NullMarked;
