/** Decrypts Ansible Vault content and supplies the vault passwords. */
@NullMarked
package dev.runbook.engine.language.inventory.vault;

import org.jspecify.annotations.NullMarked;
