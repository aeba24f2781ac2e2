/** Parses Ansible host patterns and selects the matching hosts from an inventory. */
@NullMarked
package dev.runbook.engine.language.inventory.pattern;

import org.jspecify.annotations.NullMarked;
