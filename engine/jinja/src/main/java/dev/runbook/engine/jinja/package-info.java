/**
 * Evaluates a subset of Jinja with the results of ansible-core 2.19, and refuses everything else. The package uses no
 * reflection and has no access to files, processes or the network. {@code JinjaDifferentialTest} compares it with
 * Ansible.
 */
@NullMarked
package dev.runbook.engine.jinja;

import org.jspecify.annotations.NullMarked;
