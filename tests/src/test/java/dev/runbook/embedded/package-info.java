/** Tests the engine together with the shipped plugins, without the command line. */
@NullMarked
package dev.runbook.embedded;

import org.jspecify.annotations.NullMarked;
