/** Text for people: colours, problems, counts, sizes, durations, path patterns and the masking of secret inputs. */
@NullMarked
package dev.runbook.engine.formats.text;

import org.jspecify.annotations.NullMarked;
