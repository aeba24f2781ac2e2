/** Decodes the built-in Kubernetes kinds from protobuf to the JSON that the API server produces. */
@NullMarked
package dev.runbook.etcd.core.kinds;

import org.jspecify.annotations.NullMarked;
