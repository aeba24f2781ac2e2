/**
 * Compresses, encrypts and signs backups in formats that are compatible with zstd, age and ssh-keygen.
 *
 * <p>This package operates on streams and must not depend on backup stores or hosts.
 */
@NullMarked
package dev.runbook.engine.crypto;

import org.jspecify.annotations.NullMarked;
