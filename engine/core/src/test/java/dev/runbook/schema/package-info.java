/** Tests that compare the schemas with the files in docs/ and with the loader. */
@NullMarked
package dev.runbook.schema;

import org.jspecify.annotations.NullMarked;
