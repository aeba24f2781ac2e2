/** Helpers for streams, resources and private files. */
@NullMarked
package dev.runbook.engine.formats.io;

import org.jspecify.annotations.NullMarked;
