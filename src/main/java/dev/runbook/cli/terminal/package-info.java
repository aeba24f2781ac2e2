/**
 * The interface between the process and its environment: the terminal, signals, exit codes, and
 * files that only the CLI writes.
 *
 * <p>This is the only package that prints, prompts the user, or reads the CI server's environment.
 */
@NullMarked
package dev.runbook.cli.terminal;

import org.jspecify.annotations.NullMarked;
