/** The environment of a command. Every other package of the CLI uses it in place of the state of the process. */
@NullMarked
package dev.runbook.cli.environment;

import org.jspecify.annotations.NullMarked;
