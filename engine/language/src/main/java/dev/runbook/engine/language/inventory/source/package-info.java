/** Provides the environment of a command and read-only access to the text files that the command refers to. */
@NullMarked
package dev.runbook.engine.language.inventory.source;

import org.jspecify.annotations.NullMarked;
