/** Parses YAML text into a tree in which every value and every error has a source position. Reads no files. */
@NullMarked
package dev.runbook.engine.formats.yaml;

import org.jspecify.annotations.NullMarked;
