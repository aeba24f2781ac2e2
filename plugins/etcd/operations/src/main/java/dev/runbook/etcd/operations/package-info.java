/** The built-in step types, each in its own subpackage, and the registry that lists them. */
@NullMarked
package dev.runbook.etcd.operations;

import org.jspecify.annotations.NullMarked;
