package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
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
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Determines the files and settings for new control-plane hosts from a backup or a running control-plane host. */
final class NewControlPlaneFactCollector {
    /** The maximum number of names listed in a message. Further names are only counted. */
    private static final int MAX_LISTED_NAMES = 30;

    private static final String BINDING_KEY = "/registry/clusterrolebindings/" + KubeadmFiles.KUBELET_CLIENT_BINDING;

    /** The connect and read timeout in milliseconds for checking whether the old cluster is still running. */
    private static final int PROBE_TIMEOUT_MILLIS = 2000;

    private final NodeSet fleet;
    private final ClusterFacts facts;
    private final CachingSnapshotReader snapshots;
    private final RemoteFileResolver remote;
    private final List<Problem> problems = new ArrayList<>();
    private final SequencedMap<String, NewHostFactCollector> hosts = new LinkedHashMap<>();

    NewControlPlaneFactCollector(
            NodeSet fleet, ClusterFacts facts, CachingSnapshotReader snapshots, RemoteFileResolver remote) {
        this.fleet = fleet;
        this.facts = facts;
        this.snapshots = snapshots;
        this.remote = remote;
    }

    /**
     * Gathers the facts about the new hosts, using the first host's backup and API endpoint for all. Call only once.
     */
    NewControlPlaneFacts collectFactsForNewHosts(SequencedMap<String, NewHostConfigRequest> requested) {
        try {
            for (var each : requested.entrySet()) {
                var host = facts.hosts().get(each.getKey());
                if (host != null
                        && (each.getValue().backup().isPresent()
                                || (host.member().isEmpty()
                                        && !findRunningControlPlaneHosts().isEmpty()))) {
                    hosts.put(
                            host.host(),
                            new NewHostFactCollector(
                                    fleet.node(host.host()),
                                    host,
                                    each.getValue().address(),
                                    problems));
                }
            }
            if (!hosts.isEmpty() && problems.isEmpty()) {
                var first = requested.firstEntry().getValue();
                return first.backup().isPresent()
                        ? collectFromBackup(first.backup().get(), first.endpoint())
                        : collectFromCluster(first.replaces());
            }
        } catch (MemberConfigException e) {
            problems.add(Problem.onCommandLine(
                    "no-template-host",
                    "cannot use the old hosts as a template for the new hosts: " + e.getMessage(),
                    "use a kubeadm cluster with the stacked etcd topology and a backup created by "
                            + SuggestedCommand.of("apply", "backup-offsite").inBackticks()
                            + ". For other setups, provision the certificates and configuration with the tool that"
                            + " installed the old hosts"));
        } catch (NodeUnreachableException | MemberUnreachableException | InvalidSnapshotException | IOException e) {
            problems.add(Problem.onCommandLine(
                    "no-template-host",
                    "cannot read the configuration for the new hosts: " + e.getMessage(),
                    "fix the error, then plan again"));
        }
        return NewControlPlaneFacts.fromProblems(problems);
    }

    private List<String> findRunningControlPlaneHosts() {
        return facts.hosts().values().stream()
                .filter(host ->
                        host.memberStatus().isPresent() && host.manifest("etcd").isPresent())
                .map(HostFacts::host)
                .toList();
    }

    private NewControlPlaneFacts collectFromCluster(Optional<String> replaced)
            throws MemberConfigException, IOException, NodeUnreachableException, MemberUnreachableException {
        var source = facts.of(replaced.filter(findRunningControlPlaneHosts()::contains)
                .orElseGet(findRunningControlPlaneHosts()::getFirst));
        var node = fleet.node(source.host());
        var template =
                new ControlPlaneConfigTemplate(source.host(), new CachingHostQueryClient(node)::readAvailableFiles);
        String endpoint;
        Optional<byte[]> stored;
        boolean hasBinding;
        try (var member =
                EtcdMemberClient.open(node, source.member().orElseThrow().access())) {
            endpoint = template.findApiEndpoint(member.readValue(ControlPlaneObjectRewriter.CLUSTER_INFO));
            stored = member.readValue(template.getNodeKey());
            hasBinding = member.readValue(BINDING_KEY).isPresent();
        }
        var own = new TreeSet<>(template.addresses());
        own.add(template.member().name());
        if (replaced.isPresent()) {
            if (own.contains(ControlPlaneConfigTemplate.parseHost(endpoint))) {
                problems.add(Problem.onHost(
                        source.host(),
                        "endpoint-removed",
                        "the API endpoint " + endpoint
                                + " points to this host, so workers will lose access to the API when the host"
                                + " is removed",
                        "first point the clients to a stable DNS name or load balancer (in their kubelet.conf"
                                + " and in the ConfigMaps cluster-info, kubeadm-config and kube-proxy), or accept"
                                + " the risk with `-e allow=endpoint-removed`"));
            }
            problems.add(NewControlPlaneFacts.createFollowUpNote(
                    source.host()
                            + " remains a Kubernetes node and still holds its data and the private keys of the cluster",
                    "remove the host from the inventory and from the backends of " + endpoint
                            + ", power it off, then run `kubectl delete node "
                            + template.member().name() + "`"));
        }
        hosts.forEach((host, found) -> {
            if (facts.members().stream().anyMatch(member -> member.name().equals(found.name()))) {
                problems.add(Problem.onHost(
                        host,
                        "duplicate-name",
                        "a member named " + found.name() + " already exists",
                        "give the machine a unique host name"));
            }
        });
        addStaticPodsAndWarnAboutOtherFiles(
                template,
                source.manifests().stream()
                        .flatMap(folder -> folder.otherFiles().stream().map(name -> folder.path() + "/" + name)));
        if (replaced.isEmpty() || !own.contains(ControlPlaneConfigTemplate.parseHost(endpoint))) {
            addApiEndpointWarning(endpoint);
        }
        return new NewControlPlaneFacts(
                buildNewHosts(template, stored, own, endpoint, hasBinding), problems, new TreeMap<>(), List.of());
    }

    private NewControlPlaneFacts collectFromBackup(Path snapshot, Optional<String> requestedEndpoint)
            throws MemberConfigException, IOException, NodeUnreachableException, InvalidSnapshotException {
        if (snapshots.remoteOnlyBackups().contains(snapshot)) {
            return NewControlPlaneFacts.fromProblems(List.of(Problem.onCommandLine(
                    "not-downloaded",
                    "--no-download cannot be used, because new hosts are configured from the Kubernetes objects in the"
                            + " backup's snapshot",
                    "omit --no-download")));
        }
        var store = snapshots.keys(snapshot);
        // A store may have frequent backups from inside the cluster, which lack host files, and occasional full ones.
        var stores = BackupDownloadCache.find(remote);
        var earlier = stores.isPresent() ? stores.get().findEarlierHostFiles(snapshot) : Optional.<Path>empty();
        var old = readConfigTemplates(earlier.orElse(snapshot));
        var template = old.getFirst();
        if (earlier.isPresent()) {
            var hostFiles = new EarlierHostFilesCheck(snapshots.describeOrigin(earlier.get()), template);
            problems.addAll(hostFiles.check(hostFiles.readEvidence(store)));
        }
        var names = old.stream().map(host -> host.member().name()).collect(Collectors.toCollection(TreeSet::new));
        var addresses =
                old.stream().flatMap(host -> host.addresses().stream()).collect(Collectors.toCollection(TreeSet::new));
        // Also take host names and addresses from the snapshot, because hosts that were down during the backup have no
        // backed-up files.
        var nodes = ControlPlaneObjectRewriter.listNodes(store);
        nodes.stream()
                .filter(ControlPlaneObjectRewriter.NodeSummary::controlPlane)
                .forEach(node -> names.add(node.name()));
        var servers = new TreeSet<String>();
        if (snapshots.read(snapshot) instanceof SnapshotReader.SnapshotReadResult.ValidSnapshot(var read)) {
            read.peerUrls().stream().map(PeerUrl::new).forEach(peer -> {
                addresses.add(peer.host());
                servers.add(UrlHostFormatter.formatHostForUrl(peer.host()) + ":" + peer.port());
            });
        }
        var oldEndpoint = template.findApiEndpoint(
                store.findKey(ControlPlaneObjectRewriter.CLUSTER_INFO.getBytes(StandardCharsets.UTF_8))
                        .map(MvccKeyValue::valueBytes));
        servers.add(oldEndpoint);
        addresses.forEach(address -> servers.add(UrlHostFormatter.formatHostForUrl(address) + ":" + template.port()));
        problems.addAll(checkOldClusterIsDown(
                fleet.node(hosts.firstEntry().getKey()),
                List.copyOf(servers),
                List.of(template.parseCertificate("ca.crt"), template.parseCertificate("etcd/ca.crt"))));

        var obsoleteNames = new TreeSet<>(names);
        obsoleteNames.addAll(addresses);
        hosts.values().forEach(host -> obsoleteNames.removeAll(List.of(host.name(), host.address())));
        var endpoint = requestedEndpoint.orElseGet(
                () -> obsoleteNames.contains(ControlPlaneConfigTemplate.parseHost(oldEndpoint))
                        ? hosts.firstEntry().getValue().address() + ":" + template.port()
                        : oldEndpoint);
        addresses.add(ControlPlaneConfigTemplate.parseHost(oldEndpoint));
        obsoleteNames.add(ControlPlaneConfigTemplate.parseHost(oldEndpoint));
        obsoleteNames.removeAll(List.of(ControlPlaneConfigTemplate.parseHost(endpoint), "localhost", "127.0.0.1"));
        addresses.retainAll(obsoleteNames);

        var runtime = nodes.stream()
                .filter(node -> node.name().equals(template.member().name()))
                .map(ControlPlaneObjectRewriter.NodeSummary::runtime)
                .findFirst();
        for (var host : hosts.values()) {
            host.checkContainerRuntime(runtime.orElse(""));
        }
        addApiEndpointWarning(endpoint);
        warnAboutWorkersUsingOldEndpoint(
                nodes.stream()
                        .map(ControlPlaneObjectRewriter.NodeSummary::name)
                        .filter(name -> !names.contains(name))
                        .toList(),
                endpoint);
        var changes = ControlPlaneObjectRewriter.computeChanges(store, names, addresses, endpoint);
        changes.needsReview()
                .forEach((reason, keys) -> problems.add(createManualActionWarning(reason, formatNames(keys))));
        var stored = store.findKey(template.getNodeKey().getBytes(StandardCharsets.UTF_8))
                .map(MvccKeyValue::valueBytes);
        boolean hasBinding =
                store.findKey(BINDING_KEY.getBytes(StandardCharsets.UTF_8)).isPresent();
        return new NewControlPlaneFacts(
                buildNewHosts(template, stored, obsoleteNames, endpoint, hasBinding),
                problems,
                changes.written(),
                changes.removed());
    }

    /** Returns the backed-up hosts that can serve as templates for new hosts. Fails if there is none. */
    private List<ControlPlaneConfigTemplate> readConfigTemplates(Path snapshot)
            throws MemberConfigException, IOException, NodeUnreachableException {
        var usable = new ArrayList<ControlPlaneConfigTemplate>();
        var reasons = new ArrayList<String>();
        for (var each : BackupResolver.of(remote).readHostFiles(snapshot).entrySet()) {
            var archive = HostFileTarArchive.read(new ByteArrayInputStream(each.getValue()));
            try {
                usable.add(
                        new ControlPlaneConfigTemplate(each.getKey(), ControlPlaneConfigTemplate.fromArchive(archive)));
                if (usable.size() == 1) {
                    // Skip the kubelet's unit and certificates, because they are specific to each machine.
                    addStaticPodsAndWarnAboutOtherFiles(
                            usable.getFirst(),
                            archive.computeChecksumsByPath().keySet().stream()
                                    .filter(path -> !path.matches(".*/kubelet(\\.service.*|/pki/.*)")));
                }
            } catch (MemberConfigException e) {
                reasons.add(each.getKey() + ": " + e.getMessage());
            }
        }
        if (usable.isEmpty()) {
            throw new MemberConfigException(
                    reasons.isEmpty()
                            ? "neither the backup nor an earlier one contains host files"
                            : String.join("; ", reasons));
        }
        return usable;
    }

    private Map<String, NewControlPlaneHost> buildNewHosts(
            ControlPlaneConfigTemplate template,
            Optional<byte[]> nodeObject,
            Set<String> obsoleteNames,
            String endpoint,
            boolean hasBinding)
            throws MemberConfigException, IOException, NodeUnreachableException {
        boolean tainted =
                nodeObject.map(ControlPlaneObjectRewriter::hasControlPlaneTaint).orElse(true);
        var newHosts = new HashMap<String, NewControlPlaneHost>();
        for (var host : hosts.entrySet()) {
            newHosts.put(
                    host.getKey(),
                    host.getValue().collect(template, obsoleteNames, endpoint, tainted, hasBinding, remote));
        }
        return newHosts;
    }

    /**
     * Reads the additional static pods, such as kube-vip, that are copied from an existing host to the new hosts. Warns
     * about files that are not copied.
     */
    private void addStaticPodsAndWarnAboutOtherFiles(ControlPlaneConfigTemplate template, Stream<String> paths)
            throws NodeUnreachableException {
        var all = paths.toList();
        template.readAdditionalPods(all.stream());
        var pods = template.additionalPods().stream().map(FileFacts::path).toList();
        var others = all.stream()
                .filter(path -> !template.providesFile(path) && !pods.contains(path))
                .toList();
        if (!others.isEmpty()) {
            problems.add(NewControlPlaneFacts.createFollowUpNote(
                    "these files on " + template.host() + " are not copied to the new hosts: " + formatNames(others),
                    "adapt and copy any files that the new hosts need"));
        }
    }

    private void addApiEndpointWarning(String endpoint) {
        var addresses =
                hosts.values().stream().map(NewHostFactCollector::address).toList();
        var host = ControlPlaneConfigTemplate.parseHost(endpoint);
        boolean isSingleHost = addresses.contains(host)
                || facts.hosts().values().stream()
                        .flatMap(other -> ApiServerFacts.of(other).stream())
                        .anyMatch(api -> api.hasAddress(host));
        problems.add(NewControlPlaneFacts.createFollowUpNote(
                "clients connect to the Kubernetes API at " + endpoint,
                isSingleHost
                        ? "keep the host that serves as the API endpoint running, or point the clients to a DNS name"
                                + " or load balancer"
                        : "point the API endpoint to " + String.join(", ", addresses)));
    }

    private void warnAboutWorkersUsingOldEndpoint(List<String> names, String endpoint) {
        if (!names.isEmpty()) {
            problems.add(NewControlPlaneFacts.createFollowUpNote(
                    "these worker nodes must be updated to use the new API endpoint: " + formatNames(names),
                    "on each worker that still exists, run `sed -i 's#server: .*#server: https://" + endpoint
                            + "#' /etc/kubernetes/kubelet.conf && systemctl restart kubelet`, then restart its"
                            + " kube-proxy. For each worker that no longer exists, run `kubectl delete node"
                            + " NAME`"));
        }
    }

    private static Problem createManualActionWarning(
            ControlPlaneObjectRewriter.ManualUpdateReason reason, String keys) {
        return switch (reason) {
            case OLD_ADDRESS ->
                NewControlPlaneFacts.createFollowUpNote(
                        "these etcd keys still contain the address of an old host: " + keys,
                        "replace the old address in objects that store configuration, such as ConfigMaps. Ignore"
                                + " Events, which expire, and the pods of removed nodes, which Kubernetes deletes");
            case UNREADABLE ->
                NewControlPlaneFacts.createFollowUpWarning(
                        "these etcd keys were not updated because their values are encrypted or corrupt: " + keys,
                        "set the new API endpoint in the listed objects with `kubectl edit`");
            case LOAD_BALANCER ->
                NewControlPlaneFacts.createFollowUpNote(
                        "these load balancers may need to be updated: " + keys,
                        "check the load balancer addresses and the DNS names that point to them");
            case VOLUME ->
                NewControlPlaneFacts.createFollowUpWarning(
                        "these volumes may be unavailable: " + keys,
                        "check that the nodes can access these volumes, because the backup does not contain volume"
                                + " data");
            case WEBHOOK ->
                NewControlPlaneFacts.createFollowUpWarning(
                        "these webhooks may block API requests: " + keys,
                        "make sure that the webhook servers are running. Until then, the webhooks may reject writes,"
                                + " including writes from new nodes");
        };
    }

    /**
     * Formats names or etcd keys for a message, truncating a long list. The keys of Kubernetes Events are listed last,
     * because they are the least important.
     */
    private static String formatNames(List<String> names) {
        return names.stream()
                        .sorted(Comparator.comparing((String name) -> name.startsWith("/registry/events/")))
                        .limit(MAX_LISTED_NAMES)
                        .collect(Collectors.joining(", "))
                + (names.size() > MAX_LISTED_NAMES ? " and " + (names.size() - MAX_LISTED_NAMES) + " more" : "");
    }

    /**
     * Checks whether the cluster that a backup was taken from is still running. An old address may now belong to
     * another machine, so a server is treated as part of the cluster only if one of the cluster's CAs signed its
     * certificate.
     *
     * <p>The servers, given as {@code host:port}, are probed from both the runbook controller and a new host, because
     * the old cluster may be reachable from only one of the two.
     */
    private static List<Problem> checkOldClusterIsDown(
            Node node, List<String> servers, List<X509Certificate> caCertificates) throws NodeUnreachableException {
        var controllerResults = NodeSet.startAsync(
                () -> NodeSet.runInParallel(servers, server -> isReachableFromController(server, caCertificates)));
        var hostResult =
                new CachingHostQueryClient(node).queryUncached(new HostQuery.ServingCertificatesQuery(servers));
        var responding = new TreeSet<String>();
        var problems = new ArrayList<Problem>();
        if (hostResult instanceof HostQueryResult.TextResult(var lines)) {
            lines.lines()
                    .map(line -> line.split(" ", 2))
                    .filter(fields -> fields.length == 2 && isSignedByCa(fields[1], caCertificates))
                    .forEach(fields -> responding.add(fields[0]));
        } else {
            problems.add(Problem.onHost(
                            node.name(),
                            "old-site-unknown",
                            "openssl is not available on this host, so the check for a running old cluster was"
                                    + " performed only from the controller",
                            "make sure that the old hosts are powered off")
                    .asWarning());
        }
        controllerResults.get().forEach((server, responds) -> {
            if (responds) {
                responding.add(server);
            }
        });
        if (!responding.isEmpty()) {
            problems.add(Problem.onCommandLine(
                    "old-site-reachable",
                    "the cluster that this backup was taken from is still responding at "
                            + String.join(", ", responding)
                            + "; two clusters with the same identity would manage the same volumes, load"
                            + " balancers and workers",
                    "to move a healthy cluster without losing writes, run "
                            + SuggestedCommand.of("apply", "move-control-plane", "-i", "COMBINED_INVENTORY")
                                    .withInputs("old_host=OLD", "member=NEW")
                                    .inBackticks()
                            + " with an inventory of the old and new hosts. Otherwise power off the old hosts, or"
                            + " accept the risk with -e allow=old-site-reachable"));
        }
        return problems;
    }

    private static boolean isReachableFromController(String server, List<X509Certificate> caCertificates) {
        var host = ControlPlaneConfigTemplate.parseHost(server);
        int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        try (var socket =
                (SSLSocket) createSslContext(caCertificates).getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(host, port), PROBE_TIMEOUT_MILLIS);
            socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
            socket.startHandshake();
            return true;
        } catch (IOException unreachableOrUntrusted) {
            return false;
        }
    }

    private static SSLContext createSslContext(List<X509Certificate> caCertificates) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, TunnelledHttpClient.createTrustManagers(caCertificates), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("TLS is not available in this JDK", e);
        }
    }

    private static boolean isSignedByCa(String base64, List<X509Certificate> caCertificates) {
        return new PemCertificates(PemCertificates.tryDecode(base64).stream().toList())
                .isTrustedBy(new PemCertificates(caCertificates));
    }
}
