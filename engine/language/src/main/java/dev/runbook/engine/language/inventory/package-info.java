/** Reads the hosts, groups and variables of Ansible inventories, independently of the runbook format. */
@NullMarked
package dev.runbook.engine.language.inventory;

import org.jspecify.annotations.NullMarked;
