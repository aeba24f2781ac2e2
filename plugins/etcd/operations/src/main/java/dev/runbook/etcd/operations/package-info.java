/** Registers the capabilities, and combines them into the extensions that the engine calls. Each package below is one capability. */
@NullMarked
package dev.runbook.etcd.operations;

import org.jspecify.annotations.NullMarked;
