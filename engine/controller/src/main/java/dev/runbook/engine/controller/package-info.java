/**
 * The entry point of the engine. {@link dev.runbook.engine.controller.Engine} plans, applies, resumes and rolls back runbooks.
 * This package never prints, prompts or reads environment variables.
 */
@NullMarked
package dev.runbook.engine.controller;

import org.jspecify.annotations.NullMarked;
