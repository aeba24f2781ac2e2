package dev.runbook.api.step;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a string parameter that is a file mode. If an expression gives an integer, the parameter gets its octal digits.
 * A variable with the value {@code 0644}, which YAML reads as 420, is therefore the mode 0644, as in Ansible.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface OctalMode {}
