package dev.runbook.etcd.kinds;

import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * A decoded object of a built-in Kubernetes kind.
 *
 * @param tree the object in the API server's JSON form, starting with {@code apiVersion} and {@code kind}. The caller
 *     may modify the tree.
 * @param undecoded the paths of stored fields that are missing from the tree, such as fields from a newer Kubernetes
 *     version or values that are not JSON
 */
public record DecodedObject(ObjectNode tree, List<String> undecoded) {
    public DecodedObject {
        undecoded = List.copyOf(undecoded);
    }
}
