/** The container-based demo, which combines the CLI with the test fleet. It is not included in release packages. */
@NullMarked
package dev.runbook.demo;

import org.jspecify.annotations.NullMarked;
