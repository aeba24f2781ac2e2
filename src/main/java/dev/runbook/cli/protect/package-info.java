/** The command {@code protect}, and the service that it installs. */
@NullMarked
package dev.runbook.cli.protect;

import org.jspecify.annotations.NullMarked;
