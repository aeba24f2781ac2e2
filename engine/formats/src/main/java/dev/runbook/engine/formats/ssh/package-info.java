/** The connection settings of hosts, and the {@code ssh} arguments and destinations that Ansible variables contain. */
@NullMarked
package dev.runbook.engine.formats.ssh;

import org.jspecify.annotations.NullMarked;
