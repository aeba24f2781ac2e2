/** Creates nodes from the connection settings in the inventory. */
@NullMarked
package dev.runbook.node.open;

import org.jspecify.annotations.NullMarked;
