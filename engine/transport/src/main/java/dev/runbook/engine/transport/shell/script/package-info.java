/**
 * Renders actions, probes and queries as POSIX shell scripts, and provides the shell functions that the scripts call.
 * Opens no connections and parses no output.
 */
@NullMarked
package dev.runbook.engine.transport.shell.script;

import org.jspecify.annotations.NullMarked;
