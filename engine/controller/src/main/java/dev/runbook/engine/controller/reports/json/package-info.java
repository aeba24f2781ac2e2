/**
 * The output of {@code --json}. Contains one family of records for all commands, and the mappers that convert plans,
 * problems and events to these records.
 *
 * <p>Tests generate docs/reference/json-output.md and docs/schema/events.json from the records.
 */
@NullMarked
package dev.runbook.engine.controller.reports.json;

import org.jspecify.annotations.NullMarked;
