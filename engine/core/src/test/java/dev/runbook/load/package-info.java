/** Tests for loading, driven by case files that each include the expected result. */
@NullMarked
package dev.runbook.load;

import org.jspecify.annotations.NullMarked;
