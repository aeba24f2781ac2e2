package dev.runbook.etcd.objects.undelete;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.objects.StoredObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkippableObjectFilterTest {
    /**
     * The namespace contains a Deployment with UID "d", its ReplicaSet with UID "r", an object that owns itself, and a
     * Service with a selector. No object has the UID "gone".
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        apps/v1 ReplicaSet | a | {"ownerReferences":[{"controller":true,"uid":"d"}]} | {} | Kubernetes controllers recreate such objects
        apps/v1 ReplicaSet | a | {"ownerReferences":[{"controller":true,"uid":"gone"}]} | {} | ''
        v1 Pod | a | {"ownerReferences":[{"controller":true,"uid":"r"}]} | {} | Kubernetes controllers recreate such objects
        v1 Pod | a | {"ownerReferences":[{"controller":true,"uid":"own"}]} | {} | ''
        v1 Pod | a | {"ownerReferences":[{"controller":false,"uid":"d"}]} | {} | ''
        v1 Secret | a | {"ownerReferences":[{"controller":true,"uid":"d"}]} | {} | ''
        v1 PersistentVolumeClaim | a | {"ownerReferences":[{"controller":true,"uid":"d"}]} | {} | ''
        v1 Pod | a | {} | {"phase":"Running"} | ''
        v1 Pod | a | {} | {"phase":"Succeeded"} | already finished
        v1 Pod | a | {"annotations":{"kubernetes.io/config.mirror":"x"}} | {} | created from static pod manifests
        batch/v1 Job | a | {} | {"conditions":[{"type":"Complete","status":"True"}]} | already finished
        batch/v1 Job | a | {} | {"conditions":[{"type":"Suspended","status":"True"}]} | ''
        v1 Event | a | {} | {} | records of past events
        events.k8s.io/v1 Event | a | {} | {} | records of past events
        example.org/v1 Event | a | {} | {} | ''
        coordination.k8s.io/v1 Lease | a | {} | {} | clients recreate their Leases automatically
        v1 Endpoints | web | {} | {} | Kubernetes controllers recreate such objects
        v1 Endpoints | outside | {} | {} | ''
        discovery.k8s.io/v1 EndpointSlice | a | {"labels":{"endpointslice.kubernetes.io/managed-by":"endpointslice-controller.k8s.io"}} | {} | Kubernetes controllers recreate such objects
        discovery.k8s.io/v1 EndpointSlice | a | {"labels":{"endpointslice.kubernetes.io/managed-by":"me"}} | {} | ''
        v1 ConfigMap | kube-root-ca.crt | {} | {} | Kubernetes recreates this ConfigMap in every namespace
        v1 ConfigMap | cfg | {} | {} | ''
        """)
    void givesSkipReasonForRecreatedAndFinishedObjects(
            String type, String name, String metadata, String status, String reason) {
        var filter = new TransientObjectFilter();
        filter.registerPossibleOwner(storedObject("apps/v1 Deployment", "web", "{\"uid\":\"d\"}", "{}", "{}"));
        filter.registerPossibleOwner(ownedReplicaSet("r", "d"));
        filter.registerPossibleOwner(ownedReplicaSet("own", "own"));
        filter.registerPossibleOwner(
                storedObject("v1 Service", "web", "{\"uid\":\"s\"}", "{}", "{\"selector\":{\"app\":\"web\"}}"));
        filter.registerPossibleOwner(storedObject("v1 Service", "outside", "{\"uid\":\"o\"}", "{}", "{}"));

        assertThat(filter.findSkipReason(storedObject(type, name, metadata, status, "{}"))
                        .map(TransientObjectFilter.SkipReason::description)
                        .orElse(""))
                .isEqualTo(reason);
    }

    private static StoredObject ownedReplicaSet(String uid, String controller) {
        return storedObject(
                "apps/v1 ReplicaSet",
                uid,
                "{\"uid\":\"" + uid + "\",\"ownerReferences\":[{\"controller\":true,\"uid\":\"" + controller + "\"}]}",
                "{}",
                "{}");
    }

    private static StoredObject storedObject(String type, String name, String metadata, String status, String spec) {
        String[] words = type.split(" ", 2);
        return StoredObject.of("""
            {"apiVersion":"%s","kind":"%s","metadata":%s,"spec":%s,"status":%s}\
            """.formatted(
                        words[0],
                        words[1],
                        metadata.replaceFirst("\\{", "{\"name\":\"" + name + "\"" + (metadata.equals("{}") ? "" : ",")),
                        spec,
                        status)
                .getBytes(UTF_8));
    }
}
