/**
 * The {@code renew-certificates} step type. May depend on {@code step}, {@code steps.shared} and their dependencies,
 * but not on other step types.
 */
@NullMarked
package dev.runbook.steps.renewcertificates;

import org.jspecify.annotations.NullMarked;
