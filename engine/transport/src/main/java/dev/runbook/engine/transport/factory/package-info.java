/** Creates host connections from the settings in the inventory. */
@NullMarked
package dev.runbook.engine.transport.factory;

import org.jspecify.annotations.NullMarked;
