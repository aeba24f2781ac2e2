/** Decrypts age-encrypted files and SOPS-encrypted values. Plaintext is kept only in memory. */
@NullMarked
package dev.runbook.engine.language.inventory.sops;

import org.jspecify.annotations.NullMarked;
