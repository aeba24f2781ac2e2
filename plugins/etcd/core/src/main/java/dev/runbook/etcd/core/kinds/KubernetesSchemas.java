package dev.runbook.etcd.core.kinds;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * The protobuf schemas of the built-in Kubernetes kinds. The descriptors are copied from the official client's
 * {@code client-java-proto} library, without its classes (plugins/etcd/README.md has the reasons). A test checks that
 * the copy matches the library.
 */
final class KubernetesSchemas {
    static final String RESOURCE = "kubernetes-descriptors.gz";

    /**
     * Maps each Kubernetes API version that is missing from the included protobuf schemas to a version with identical
     * fields. The mapping was verified against the Kubernetes test data.
     */
    private static final Map<String, String> EQUIVALENT_VERSIONS = Map.ofEntries(
            Map.entry("networking.k8s.io/v1beta1 Ingress", "extensions/v1beta1"),
            Map.entry("networking.k8s.io/v1beta1 IngressClass", "networking.k8s.io/v1"),
            Map.entry("networking.k8s.io/v1beta1 IPAddress", "networking.k8s.io/v1"),
            Map.entry("networking.k8s.io/v1beta1 ServiceCIDR", "networking.k8s.io/v1"),
            Map.entry("scheduling.k8s.io/v1beta1 PriorityClass", "scheduling.k8s.io/v1"),
            Map.entry("coordination.k8s.io/v1beta1 Lease", "coordination.k8s.io/v1"),
            Map.entry("node.k8s.io/v1beta1 RuntimeClass", "node.k8s.io/v1"),
            Map.entry("events.k8s.io/v1beta1 Event", "events.k8s.io/v1"),
            Map.entry("certificates.k8s.io/v1alpha1 ClusterTrustBundle", "certificates.k8s.io/v1beta1"),
            Map.entry("flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema", "flowcontrol.apiserver.k8s.io/v1"),
            Map.entry(
                    "flowcontrol.apiserver.k8s.io/v1beta3 PriorityLevelConfiguration",
                    "flowcontrol.apiserver.k8s.io/v1"),
            Map.entry("resource.k8s.io/v1beta2 DeviceClass", "resource.k8s.io/v1"),
            Map.entry("resource.k8s.io/v1beta2 ResourceClaim", "resource.k8s.io/v1"),
            Map.entry("resource.k8s.io/v1beta2 ResourceClaimTemplate", "resource.k8s.io/v1"),
            Map.entry("resource.k8s.io/v1beta2 ResourceSlice", "resource.k8s.io/v1"),
            Map.entry("storage.k8s.io/v1alpha1 CSIStorageCapacity", "storage.k8s.io/v1beta1"),
            Map.entry("storage.k8s.io/v1alpha1 VolumeAttachment", "storage.k8s.io/v1beta1"),
            Map.entry("storage.k8s.io/v1alpha1 VolumeAttributesClass", "storage.k8s.io/v1beta1"),
            Map.entry(
                    "admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicy",
                    "admissionregistration.k8s.io/v1beta1"),
            Map.entry(
                    "admissionregistration.k8s.io/v1alpha1 MutatingAdmissionPolicyBinding",
                    "admissionregistration.k8s.io/v1beta1"),
            Map.entry(
                    "admissionregistration.k8s.io/v1alpha1 ValidatingAdmissionPolicy",
                    "admissionregistration.k8s.io/v1beta1"),
            Map.entry(
                    "admissionregistration.k8s.io/v1alpha1 ValidatingAdmissionPolicyBinding",
                    "admissionregistration.k8s.io/v1beta1"));

    /**
     * Maps directories in k8s.io/api to Kubernetes API group names. Only exceptions are listed. Every other group name
     * is the directory name followed by {@code .k8s.io}.
     */
    private static final Map<String, String> GROUPS = Map.of(
            "core", "",
            "apps", "apps",
            "autoscaling", "autoscaling",
            "batch", "batch",
            "extensions", "extensions",
            "policy", "policy",
            "rbac", "rbac.authorization.k8s.io",
            "flowcontrol", "flowcontrol.apiserver.k8s.io",
            "apiserverinternal", "internal.apiserver.k8s.io");

    private final Map<String, FileDescriptorProto> sources = new HashMap<>();
    private final Map<String, String> fileByApiVersion = new HashMap<>();
    private final Map<String, FileDescriptor> descriptorCache = new HashMap<>();

    private KubernetesSchemas() {
        try (var resource = Objects.requireNonNull(KubernetesSchemas.class.getResourceAsStream(RESOURCE), RESOURCE);
                var decompressed = new GZIPInputStream(resource)) {
            var files =
                    new ArrayList<>(FileDescriptorSet.parseFrom(decompressed).getFileList());
            files.addAll(BetaKindTable.read());
            files.forEach(file -> {
                sources.put(file.getName(), file);
                toApiVersion(file.getPackage()).ifPresent(version -> fileByApiVersion.put(version, file.getName()));
            });
        } catch (IOException damaged) {
            throw new UncheckedIOException("cannot read a resource in the runbook JAR file: " + RESOURCE, damaged);
        }
    }

    /** Loads the protobuf schemas lazily, because most commands do not need them. */
    private static final class LazySchemaHolder {
        static final KubernetesSchemas LOADED = new KubernetesSchemas();
    }

    static Optional<Descriptor> find(String apiVersion, String kind) {
        return LazySchemaHolder.LOADED.findDescriptor(
                EQUIVALENT_VERSIONS.getOrDefault(apiVersion + " " + kind, apiVersion), kind);
    }

    /**
     * Converts a protobuf package such as {@code k8s.io.api.apps.v1} to an API version such as {@code apps/v1}. Returns
     * empty if the package contains no kinds.
     */
    private static Optional<String> toApiVersion(String protobufPackage) {
        if (!protobufPackage.contains(".api.") && !protobufPackage.contains(".apis.apiextensions.")) {
            return Optional.empty();
        }
        String[] words = protobufPackage.split("\\.", -1);
        String directory = words[words.length - 2];
        String version = words[words.length - 1];
        String group = GROUPS.getOrDefault(directory, directory + ".k8s.io");
        return Optional.of(group.isEmpty() ? version : group + "/" + version);
    }

    private synchronized Optional<Descriptor> findDescriptor(String apiVersion, String kind) {
        return Optional.ofNullable(fileByApiVersion.get(apiVersion))
                .map(this::buildProtobufDescriptor)
                .map(file -> file.findMessageTypeByName(kind))
                // Protobuf messages such as a spec or a status have no metadata field, so they are not Kubernetes
                // kinds.
                .filter(type -> type.findFieldByName("metadata") != null);
    }

    private FileDescriptor buildProtobufDescriptor(String name) {
        FileDescriptor known = descriptorCache.get(name);
        if (known != null) {
            return known;
        }
        FileDescriptorProto source = Objects.requireNonNull(sources.get(name), name);
        FileDescriptor[] imports = source.getDependencyList().stream()
                .map(this::buildProtobufDescriptor)
                .toArray(FileDescriptor[]::new);
        try {
            FileDescriptor file = FileDescriptor.buildFrom(source, imports);
            descriptorCache.put(name, file);
            return file;
        } catch (DescriptorValidationException damaged) {
            throw new IllegalStateException(
                    "invalid protobuf descriptors in the runbook JAR file: " + RESOURCE, damaged);
        }
    }

    /** Returns the protobuf descriptors of all bundled .proto files, so that tests can check JSON field names. */
    static synchronized Iterable<FileDescriptor> buildAllProtobufDescriptors() {
        KubernetesSchemas schemas = LazySchemaHolder.LOADED;
        return schemas.sources.keySet().stream()
                .sorted()
                .map(schemas::buildProtobufDescriptor)
                .toList();
    }
}
