/** The installed plugins, and the names under which files store their records. */
@NullMarked
package dev.runbook.formats.catalog;

import org.jspecify.annotations.NullMarked;
