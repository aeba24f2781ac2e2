/**
 * Generates JSON Schemas of runbooks and inventories for editors and other tools, based on the step types and the keys
 * that the loader reads.
 */
@NullMarked
package dev.runbook.engine.language.schema;

import org.jspecify.annotations.NullMarked;
