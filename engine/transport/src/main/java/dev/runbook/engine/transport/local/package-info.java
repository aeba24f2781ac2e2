/** Provides a transport that runs commands on the local machine instead of over SSH. */
@NullMarked
package dev.runbook.engine.transport.local;

import org.jspecify.annotations.NullMarked;
