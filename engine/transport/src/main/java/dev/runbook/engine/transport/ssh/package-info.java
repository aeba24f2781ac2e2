/** Connects to hosts over SSH. Covers host key verification, authentication, jump hosts, channels and tunnels. */
@NullMarked
package dev.runbook.engine.transport.ssh;

import org.jspecify.annotations.NullMarked;
