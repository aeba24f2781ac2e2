/** Generates and checks the reference pages and the schemas, which cover all shipped plugins. */
@NullMarked
package dev.runbook.reference;

import org.jspecify.annotations.NullMarked;
