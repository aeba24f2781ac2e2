/** The installed plugins, and their step types and extensions. */
@NullMarked
package dev.runbook.engine.language.catalog;

import org.jspecify.annotations.NullMarked;
