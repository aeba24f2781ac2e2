/**
 * Opens a store of any type by URL.
 *
 * <p>The AWS SDK is loaded only for {@code s3://} URLs.
 */
@NullMarked
package dev.runbook.etcd.backup.store.factory;

import org.jspecify.annotations.NullMarked;
