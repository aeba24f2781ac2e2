/** Lists, fetches, verifies and prunes the backups in a store. */
@NullMarked
package dev.runbook.etcd.backup.catalog;

import org.jspecify.annotations.NullMarked;
