/**
 * The {@code runbook backups} command and its subcommands, which operate on backups in stores.
 *
 * <p>May depend on the options and terminal packages, the store opener, the text formatting in {@code cli.snapshot},
 * and the engine.
 */
@NullMarked
package dev.runbook.cli.backups;

import org.jspecify.annotations.NullMarked;
