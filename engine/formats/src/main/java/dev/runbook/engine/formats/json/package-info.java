/**
 * Defines the JSON format of records, which is the same in all files and output that the engine writes.
 *
 * <p>Callers supply the sealed interfaces of other packages.
 */
@NullMarked
package dev.runbook.engine.formats.json;

import org.jspecify.annotations.NullMarked;
