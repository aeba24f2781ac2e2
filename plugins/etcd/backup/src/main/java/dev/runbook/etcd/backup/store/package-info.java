/**
 * Stores that hold backups as immutable objects: a local directory, an S3 bucket, or another host. Each type of store
 * has its own subpackage.
 *
 * <p>This package must not depend on inventory hosts, plans, or the content of objects.
 */
@NullMarked
package dev.runbook.etcd.backup.store;

import org.jspecify.annotations.NullMarked;
