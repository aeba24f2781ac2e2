/** Tests that take one cluster through the shipped runbooks in sequence, while a client writes. */
@NullMarked
package dev.runbook.cli.life;

import org.jspecify.annotations.NullMarked;
