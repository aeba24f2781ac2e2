/** Hints for authors who write Ansible keywords and modules in a runbook. */
@NullMarked
package dev.runbook.engine.language.ansible;

import org.jspecify.annotations.NullMarked;
