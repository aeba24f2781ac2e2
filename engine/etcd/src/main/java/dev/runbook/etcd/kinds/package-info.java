/**
 * Decodes the built-in Kubernetes kinds from protobuf to the JSON that the API server produces.
 *
 * <p>May depend on the JDK, Jackson and the protobuf runtime.
 */
@NullMarked
package dev.runbook.etcd.kinds;

import org.jspecify.annotations.NullMarked;
