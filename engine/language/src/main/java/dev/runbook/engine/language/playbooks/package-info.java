/** Expands Ansible playbooks and roles into the steps of a runbook. Nothing behind this package knows the difference. */
@NullMarked
package dev.runbook.engine.language.playbooks;

import org.jspecify.annotations.NullMarked;
