/** Tests for inventories and host patterns. */
@NullMarked
package dev.runbook.load.pattern;

import org.jspecify.annotations.NullMarked;
