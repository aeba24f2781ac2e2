/**
 * Defines how runbook runs queries, executes actions and evaluates probes on a host. The subpackages implement the
 * transports.
 */
@NullMarked
package dev.runbook.engine.transport;

import org.jspecify.annotations.NullMarked;
