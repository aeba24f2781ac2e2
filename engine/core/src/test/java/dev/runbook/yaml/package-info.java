/** Tests for the YAML tree and its source positions. */
@NullMarked
package dev.runbook.yaml;

import org.jspecify.annotations.NullMarked;
