/**
 * Option groups that several commands share.
 *
 * <p>May depend on picocli and the engine's request types. Has no side effects.
 */
@NullMarked
package dev.runbook.cli.options;

import org.jspecify.annotations.NullMarked;
