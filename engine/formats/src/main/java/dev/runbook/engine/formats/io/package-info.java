/** Helpers for streams, resources, private files and the search path. */
@NullMarked
package dev.runbook.engine.formats.io;

import org.jspecify.annotations.NullMarked;
