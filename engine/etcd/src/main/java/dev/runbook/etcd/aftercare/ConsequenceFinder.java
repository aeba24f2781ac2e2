package dev.runbook.etcd.aftercare;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.KeyChange;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.etcd.objects.ObjectTree;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.snapshot.StoreView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Collects the consequences of a restore from the changes that it makes. For one thread, while its snapshot is open. */
public final class ConsequenceFinder implements Consumer<KeyChange> {
    /** Of Cluster API, OpenShift and Karpenter. */
    private static final Set<String> MACHINES =
            Set.of("cluster.x-k8s.io/machines", "machine.openshift.io/machines", "karpenter.sh/nodeclaims");

    private final StoreView snapshot;
    private final Map<Consequence, List<String>> found = new EnumMap<>(Consequence.class);
    private final Webhooks webhooks = new Webhooks();
    private final List<String> podsThatEnd = new ArrayList<>();

    /** @throws BadSnapshot when the file proves to be damaged */
    public ConsequenceFinder(StoreView snapshot) throws BadSnapshot {
        this.snapshot = snapshot;
        read(Webhooks::isConfiguration, webhooks::configuration);
    }

    @Override
    public void accept(KeyChange change) {
        var object = change.object();
        if (MACHINES.contains(object.resource()) && change.effect() != KeyChange.Effect.REVERTED) {
            add(Consequence.MACHINES, object);
        }
        if (change.effect() == KeyChange.Effect.REVERTED
                && change.key().endsWith("/configmaps/kube-system/kubeadm-config")) {
            add(Consequence.KUBEADM_CONFIG, object);
        }
        switch (change.effect()) {
            case DELETED -> deleted(change.key(), object);
            case RESTORED -> restored(change.key(), object);
            case REVERTED -> {
                if (object.resource().equals("jobs")) {
                    addWhere(Consequence.JOBS_THAT_RUN_AGAIN, change.key(), ConsequenceFinder::isUnfinished);
                }
            }
        }
    }

    private void deleted(String key, ObjectKey object) {
        switch (object.resource()) {
            case "nodes" -> add(Consequence.NODES_TO_REGISTER, object);
            case "pods" -> podsThatEnd.add(key);
            case "persistentvolumes" -> add(Consequence.VOLUMES_WITHOUT_OBJECT, object);
            default -> {}
        }
    }

    private void restored(String key, ObjectKey object) {
        switch (object.resource()) {
            case "nodes" -> add(Consequence.NODES_THAT_RETURN, object);
            case "pods" -> webhooks.gone(object);
            case "jobs" -> addWhere(Consequence.JOBS_THAT_RUN_AGAIN, key, ConsequenceFinder::isUnfinished);
            case "persistentvolumes" ->
                addWhere(
                        Consequence.VOLUMES_THAT_RETURN,
                        key,
                        volume -> volume.path("spec")
                                .path("persistentVolumeReclaimPolicy")
                                .asString("")
                                .equals("Delete"));
            case "services" ->
                addWhere(
                        Consequence.LOAD_BALANCERS_THAT_RETURN,
                        key,
                        service ->
                                service.path("spec").path("type").asString("").equals("LoadBalancer"));
            default -> {}
        }
    }

    /**
     * Objects by consequence, after the last change.
     *
     * @param isMirror whether a key of the current store is that of a static pod, which outlives its object
     * @throws BadSnapshot when the file proves to be damaged
     */
    public Map<Consequence, List<String>> consequences(Predicate<String> isMirror) throws BadSnapshot {
        podsThatEnd.stream()
                .filter(isMirror.negate())
                .forEach(key -> add(Consequence.PODS_THAT_END, ObjectKey.of(key)));
        podsThatEnd.clear();
        // Decoding every pod is worth it only where a webhook asks for it.
        if (webhooks.any()) {
            read(webhooks::isNeeded, webhooks::needed);
        }
        var blocking = webhooks.blocking();
        if (!blocking.isEmpty()) {
            found.put(Consequence.WEBHOOKS_THAT_BLOCK, blocking);
        }
        return Collections.unmodifiableMap(found);
    }

    private void read(Predicate<ObjectKey> wanted, BiConsumer<ObjectKey, JsonNode> visitor) throws BadSnapshot {
        snapshot.forEach(
                key -> wanted.test(ObjectKey.of(key.nameText())),
                key -> tree(key.valueBytes())
                        .ifPresent(fields -> visitor.accept(ObjectKey.of(key.nameText()), fields)));
    }

    private void add(Consequence consequence, ObjectKey object) {
        found.computeIfAbsent(consequence, _ -> new ArrayList<>())
                .add((object.namespace().isEmpty() ? "" : object.namespace() + "/") + object.name());
    }

    private void addWhere(Consequence consequence, String key, Predicate<JsonNode> wanted) {
        if (value(key).filter(wanted).isPresent()) {
            add(consequence, ObjectKey.of(key));
        }
    }

    private Optional<JsonNode> value(String key) {
        try {
            return snapshot.find(key.getBytes(StandardCharsets.UTF_8)).flatMap(found -> tree(found.valueBytes()));
        } catch (BadSnapshot damaged) {
            // Whoever compares the snapshot reads the same pages, and reports them.
            return Optional.empty();
        }
    }

    /** Empty for a value that cannot be read, such as an encrypted one. */
    private static Optional<JsonNode> tree(byte[] value) {
        try {
            return ObjectTree.of(StoredObject.of(value)).map(ObjectTree::fields);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static boolean isUnfinished(JsonNode job) {
        for (var condition : job.path("status").path("conditions")) {
            if (condition.path("status").asString("").equals("True")
                    && Set.of("Complete", "Failed")
                            .contains(condition.path("type").asString(""))) {
                return false;
            }
        }
        return !job.path("spec").path("suspend").asBoolean(false);
    }
}
