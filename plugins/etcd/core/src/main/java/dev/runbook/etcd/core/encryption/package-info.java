/**
 * Decrypts values that API servers encrypt at rest, using the keys in an EncryptionConfiguration.
 *
 * <p>Keys never appear in messages or exceptions.
 */
@NullMarked
package dev.runbook.etcd.core.encryption;

import org.jspecify.annotations.NullMarked;
