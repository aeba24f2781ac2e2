/** An example of an external plugin. */
@NullMarked
package dev.runbook.example;

import org.jspecify.annotations.NullMarked;
