/** Parses the shell output of a host into action results, query results and journal records. */
@NullMarked
package dev.runbook.engine.transport.shell.result;

import org.jspecify.annotations.NullMarked;
