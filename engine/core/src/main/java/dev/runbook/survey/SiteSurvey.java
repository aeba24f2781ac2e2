package dev.runbook.survey;

import dev.runbook.backup.bundle.HostArchive;
import dev.runbook.etcd.aftercare.SiteObjects;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.identity.PeerUrl;
import dev.runbook.etcd.store.StoredKey;
import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.NewHost;
import dev.runbook.facts.NewSite;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Problem;
import dev.runbook.model.UrlHost;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.step.Snapshots;
import dev.runbook.step.WantedHost;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what hosts without a control plane are to get: from a backup, or from a host that serves. */
public final class SiteSurvey {
    /** Names in a message; the rest is counted. */
    private static final int NAMED = 30;

    private static final String BINDING_KEY = "/registry/clusterrolebindings/" + KubeadmFiles.KUBELET_CLIENT_BINDING;

    private final NodeSet fleet;
    private final ClusterFacts facts;
    private final SnapshotLibrary snapshots;
    private final BackupArchives archives;
    private final PrivateFiles copies;
    private final List<Problem> problems = new ArrayList<>();
    private final SequencedMap<String, NewHostSurvey> hosts = new LinkedHashMap<>();

    /** Writes a new file on this machine that only its user can read, and that is removed after the run. */
    @FunctionalInterface
    public interface PrivateFiles {
        Path write(String name, byte[] content) throws IOException;
    }

    public SiteSurvey(
            NodeSet fleet,
            ClusterFacts facts,
            SnapshotLibrary snapshots,
            BackupArchives archives,
            PrivateFiles copies) {
        this.fleet = fleet;
        this.facts = facts;
        this.snapshots = snapshots;
        this.archives = archives;
        this.copies = copies;
    }

    /** Surveys once. The first host's backup and endpoint are those of all. */
    public NewSite survey(SequencedMap<String, WantedHost> wanted) {
        try {
            for (var each : wanted.entrySet()) {
                var host = facts.hosts().get(each.getKey());
                if (host != null
                        && (each.getValue().backup().isPresent()
                                || (host.member().isEmpty() && !serving().isEmpty()))) {
                    hosts.put(
                            host.host(),
                            new NewHostSurvey(
                                    fleet.node(host.host()),
                                    host,
                                    each.getValue().address(),
                                    problems));
                }
            }
            if (!hosts.isEmpty() && problems.isEmpty()) {
                var first = wanted.firstEntry().getValue();
                return first.backup().isPresent()
                        ? ofBackup(first.backup().get(), first.endpoint())
                        : ofCluster(first.replaces());
            }
        } catch (ConfigProblem e) {
            problems.add(Problem.ofCall(
                    "no-model-host",
                    "no host can be made after the old ones: " + e.getMessage(),
                    "it takes a stacked control plane as kubeadm makes it, and a backup of it by `runbook apply"
                        + " backup-offsite`; give other hosts their certificates and configuration with what installed"
                        + " the old ones"));
        } catch (NodeUnreachable | MemberUnreachable | BadSnapshot | IOException e) {
            problems.add(Problem.ofCall(
                    "no-model-host",
                    "what new hosts are to get cannot be read: " + e.getMessage(),
                    "correct that, and plan again"));
        }
        return NewSite.refused(problems);
    }

    /** Hosts whose member is a static pod, and answers. */
    private List<String> serving() {
        return facts.hosts().values().stream()
                .filter(host ->
                        host.answer().isPresent() && host.manifest("etcd").isPresent())
                .map(HostFacts::host)
                .toList();
    }

    private NewSite ofCluster(Optional<String> replaced)
            throws ConfigProblem, IOException, NodeUnreachable, MemberUnreachable {
        var source = facts.of(replaced.filter(serving()::contains).orElseGet(serving()::getFirst));
        var node = fleet.node(source.host());
        var model = new ModelHost(source.host(), new QueryingNode(node)::readable);
        String endpoint;
        Optional<byte[]> stored;
        boolean hasBinding;
        try (var member = node.openMember(source.member().orElseThrow().access())) {
            endpoint = model.endpoint(member.value(SiteObjects.CLUSTER_INFO));
            stored = member.value(model.nodeKey());
            hasBinding = member.value(BINDING_KEY).isPresent();
        }
        var own = new TreeSet<>(model.addresses());
        own.add(model.member().name());
        if (replaced.isPresent()) {
            if (own.contains(ModelHost.hostOf(endpoint))) {
                problems.add(Problem.on(
                        source.host(),
                        "endpoint-leaves",
                        "clients reach the API at " + endpoint + ", which is this host: without it workers have no API",
                        "first point them at a name or load balancer that stays (their kubelet.conf; the"
                                + " ConfigMaps cluster-info, kubeadm-config and kube-proxy), or accept it with -e"
                                + " allow=endpoint-leaves"));
            }
            problems.add(NewSite.left(
                    source.host() + " stays a node, and keeps its data and the cluster's keys",
                    "take it out of the inventory and from behind " + endpoint
                            + ", power it off, then `kubectl delete node "
                            + model.member().name() + "`"));
        }
        hosts.forEach((host, found) -> {
            if (facts.members().stream().anyMatch(member -> member.name().equals(found.name()))) {
                problems.add(Problem.on(
                        host,
                        "same-name",
                        "another member is named " + found.name() + " too",
                        "give the machine a host name of its own"));
            }
        });
        reviewOtherFiles(
                model,
                source.manifests().stream()
                        .flatMap(folder -> folder.strangers().stream().map(name -> folder.path() + "/" + name)));
        if (replaced.isEmpty() || !own.contains(ModelHost.hostOf(endpoint))) {
            lead(endpoint);
        }
        return new NewSite(made(model, stored, own, endpoint, hasBinding), problems, new TreeMap<>(), List.of());
    }

    private NewSite ofBackup(Path snapshot, Optional<String> given)
            throws ConfigProblem, IOException, NodeUnreachable, BadSnapshot {
        if (snapshots.unread().contains(snapshot)) {
            return NewSite.refused(List.of(Problem.ofCall(
                    "not-downloaded",
                    "new hosts are made after the objects in the backup, which must be read for that",
                    "leave out --no-download")));
        }
        var store = snapshots.keys(snapshot);
        var old = oldHosts(snapshot);
        var model = old.getFirst();
        var names = old.stream().map(host -> host.member().name()).collect(Collectors.toCollection(TreeSet::new));
        var addresses =
                old.stream().flatMap(host -> host.addresses().stream()).collect(Collectors.toCollection(TreeSet::new));
        // The snapshot also knows hosts that were down when the backup was made.
        var nodes = SiteObjects.nodes(store);
        nodes.stream().filter(SiteObjects.KnownNode::controlPlane).forEach(node -> names.add(node.name()));
        var servers = new TreeSet<String>();
        if (snapshots.read(snapshot) instanceof Snapshots.Read.Good(var read)) {
            read.peerUrls().stream().map(PeerUrl::new).forEach(peer -> {
                addresses.add(peer.host());
                servers.add(UrlHost.of(peer.host()) + ":" + peer.port());
            });
        }
        var before = model.endpoint(store.find(SiteObjects.CLUSTER_INFO.getBytes(StandardCharsets.UTF_8))
                .map(StoredKey::valueBytes));
        servers.add(before);
        addresses.forEach(address -> servers.add(UrlHost.of(address) + ":" + model.port()));
        problems.addAll(OldSite.check(
                fleet.node(hosts.firstEntry().getKey()),
                List.copyOf(servers),
                List.of(model.certificate("ca.crt"), model.certificate("etcd/ca.crt"))));

        var gone = new TreeSet<>(names);
        gone.addAll(addresses);
        hosts.values().forEach(host -> gone.removeAll(List.of(host.name(), host.address())));
        var endpoint = given.orElseGet(() -> gone.contains(ModelHost.hostOf(before))
                ? hosts.firstEntry().getValue().address() + ":" + model.port()
                : before);
        addresses.add(ModelHost.hostOf(before));
        gone.add(ModelHost.hostOf(before));
        gone.removeAll(List.of(ModelHost.hostOf(endpoint), "localhost", "127.0.0.1"));
        addresses.retainAll(gone);

        var runtime = nodes.stream()
                .filter(node -> node.name().equals(model.member().name()))
                .map(SiteObjects.KnownNode::runtime)
                .findFirst();
        for (var host : hosts.values()) {
            host.checkRuntime(runtime.orElse(""));
        }
        lead(endpoint);
        workers(
                nodes.stream()
                        .map(SiteObjects.KnownNode::name)
                        .filter(name -> !names.contains(name))
                        .toList(),
                endpoint);
        var changes = SiteObjects.changes(store, names, addresses, endpoint);
        changes.left().forEach((why, keys) -> problems.add(left(why, listed(keys))));
        var stored =
                store.find(model.nodeKey().getBytes(StandardCharsets.UTF_8)).map(StoredKey::valueBytes);
        boolean hasBinding =
                store.find(BINDING_KEY.getBytes(StandardCharsets.UTF_8)).isPresent();
        return new NewSite(
                made(model, stored, gone, endpoint, hasBinding), problems, changes.written(), changes.removed());
    }

    /** Those after which others can be made: at least one. */
    private List<ModelHost> oldHosts(Path snapshot) throws ConfigProblem, IOException, NodeUnreachable {
        var usable = new ArrayList<ModelHost>();
        var reasons = new ArrayList<String>();
        for (var each : archives.beside(snapshot).entrySet()) {
            var archive = HostArchive.read(new ByteArrayInputStream(each.getValue()));
            try {
                usable.add(new ModelHost(each.getKey(), ModelHost.in(archive)));
                if (usable.size() == 1) {
                    // The kubelet's unit and certificates are the machine's own.
                    reviewOtherFiles(
                            usable.getFirst(),
                            archive.listing().keySet().stream()
                                    .filter(path -> !path.matches(".*/kubelet(\\.service.*|/pki/.*)")));
                }
            } catch (ConfigProblem e) {
                reasons.add(each.getKey() + ": " + e.getMessage());
            }
        }
        if (usable.isEmpty()) {
            throw new ConfigProblem(
                    reasons.isEmpty()
                            ? "the backup is a snapshot alone, without files of hosts"
                            : String.join("; ", reasons));
        }
        return usable;
    }

    private Map<String, NewHost> made(
            ModelHost model, Optional<byte[]> itsNode, Set<String> gone, String endpoint, boolean hasBinding)
            throws ConfigProblem, IOException, NodeUnreachable {
        boolean tainted = itsNode.map(SiteObjects::isTainted).orElse(true);
        var made = new HashMap<String, NewHost>();
        for (var host : hosts.entrySet()) {
            made.put(host.getKey(), host.getValue().survey(model, gone, endpoint, tainted, hasBinding, copies));
        }
        return made;
    }

    /** Adds the static pods among a template host's other files to the template, and warns about the rest. */
    private void reviewOtherFiles(ModelHost model, Stream<String> paths) throws NodeUnreachable {
        var all = paths.toList();
        model.readAdditionalPods(all.stream());
        var pods = model.additionalPods().stream().map(FileFacts::path).toList();
        var others = all.stream()
                .filter(path -> !model.provides(path) && !pods.contains(path))
                .toList();
        if (!others.isEmpty()) {
            problems.add(NewSite.left(
                    "files of " + model.host() + " that new hosts do not get: " + listed(others),
                    "adapt and place those that they need"));
        }
    }

    private void lead(String endpoint) {
        var addresses = hosts.values().stream().map(NewHostSurvey::address).toList();
        var host = ModelHost.hostOf(endpoint);
        boolean one = addresses.contains(host)
                || facts.hosts().values().stream()
                        .flatMap(other -> ApiServerFacts.of(other).stream())
                        .anyMatch(api -> api.isAt(host));
        problems.add(NewSite.left(
                "clients reach the API at " + endpoint,
                one
                        ? "that is one host, so keep it up, or give them a name or load balancer"
                        : "make that lead to " + String.join(", ", addresses)));
    }

    private void workers(List<String> names, String endpoint) {
        if (!names.isEmpty()) {
            problems.add(NewSite.left(
                    "workers: " + listed(names),
                    "on each that still exists: `sed -i 's#server: .*#server: https://" + endpoint
                            + "#' /etc/kubernetes/kubelet.conf && systemctl restart kubelet`, then restart its"
                            + " kube-proxy; for each that is gone for good: `kubectl delete node NAME`"));
        }
    }

    private static Problem left(SiteObjects.Left why, String keys) {
        return switch (why) {
            case OLD_ADDRESS ->
                NewSite.left(
                        "keys with an old address: " + keys,
                        "correct those that are configuration; events expire, and Kubernetes removes the pods of nodes"
                                + " that are gone");
            case UNREADABLE ->
                NewSite.left(
                        "encrypted or damaged, and so not changed: " + keys,
                        "write the new endpoint into them with `kubectl edit`");
            case LOAD_BALANCER ->
                NewSite.left("load balancers: " + keys, "check their addresses, and the DNS names that lead there");
            case VOLUME ->
                NewSite.left("volumes: " + keys, "their data is not in this backup, so check that nodes reach it");
            case WEBHOOK ->
                NewSite.left(
                        "webhooks: " + keys, "they may refuse writes, those of new nodes too, until their servers run");
        };
    }

    /** Events last, because they are many and of no concern. */
    private static String listed(List<String> names) {
        return names.stream()
                        .sorted(Comparator.comparing((String name) -> name.startsWith("/registry/events/")))
                        .limit(NAMED)
                        .collect(Collectors.joining(", "))
                + (names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "");
    }
}
