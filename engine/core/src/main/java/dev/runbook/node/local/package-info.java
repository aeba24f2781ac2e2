/** Provides a transport that uses the controller itself as a node. */
@NullMarked
package dev.runbook.node.local;

import org.jspecify.annotations.NullMarked;
