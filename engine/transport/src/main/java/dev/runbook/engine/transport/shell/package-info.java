/** Controls hosts through a POSIX shell, including the scripts and the protocol that frames their output. */
@NullMarked
package dev.runbook.engine.transport.shell;

import org.jspecify.annotations.NullMarked;
