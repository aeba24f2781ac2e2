/** The installed plugins, and the names under which files store their records. */
@NullMarked
package dev.runbook.engine.language.catalog;

import org.jspecify.annotations.NullMarked;
