/**
 * Provides the communication layer for remote hosts: transports, channels, the framed shell protocol and deadlines.
 * This package does not depend on the actions that run on the hosts.
 */
@NullMarked
package dev.runbook.engine.transport.shell.wire;

import org.jspecify.annotations.NullMarked;
