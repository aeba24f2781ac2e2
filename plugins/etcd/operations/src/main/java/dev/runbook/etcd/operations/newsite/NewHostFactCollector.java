package dev.runbook.etcd.operations.newsite;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.facts.gather.DataDirectoryFactCollector;
import dev.runbook.etcd.cluster.facts.gather.HostFactCollector;
import dev.runbook.etcd.cluster.facts.gather.MemberEndpointResolver;
import dev.runbook.etcd.cluster.facts.gather.PodFieldResolver;
import dev.runbook.etcd.cluster.facts.gather.StartupFactCollector;
import dev.runbook.etcd.cluster.model.HostNameMatcher;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that a new host can run a copy of another host's control plane, and predicts the new host's facts. */
final class NewHostFactCollector {
    private static final Pattern KUBERNETES_VERSION = Pattern.compile("(?:^|[ :])v1\\.(\\d{1,3})\\.(\\d{1,4})");
    private static final Map<Integer, Integer> FIRST_PATCH_WITHOUT_GROUP = Map.of(33, 12, 34, 8, 35, 5, 36, 1);
    private static final HostQuery.BinaryLookupQuery KUBECTL =
            new HostQuery.BinaryLookupQuery("kubectl", List.of("version", "--client"));
    private static final HostQuery.BinaryLookupQuery KUBEADM =
            new HostQuery.BinaryLookupQuery("kubeadm", List.of("version", "-o", "short"));
    private static final HostQuery.BinaryLookupQuery KUBELET_BINARY =
            new HostQuery.BinaryLookupQuery("kubelet", List.of("--version"));

    private final CachingHostQueryClient host;
    private final HostFacts facts;
    private final List<Problem> problems;
    private final String name;
    private final List<String> addresses;

    NewHostFactCollector(Node node, HostFacts facts, Optional<String> address, List<Problem> problems)
            throws NodeUnreachableException {
        this.host = new CachingHostQueryClient(node);
        this.facts = facts;
        this.problems = problems;
        var fields = PodFieldResolver.resolveNodeNameAndAddress(host, facts.units());
        name = fields.nodeName().orElseGet(() -> facts.identity().hostname().toLowerCase(Locale.ROOT));
        var own = StartupFactCollector.readHostAddresses(node).stream()
                .filter(found -> !found.contains(":"))
                .toList();
        var requested = address.or(fields::address);
        addresses = own.stream()
                .filter(found -> requested.orElse(found).equals(found))
                .toList();
        if (addresses.size() != 1) {
            reportProblem(
                    "no-address",
                    "cannot determine the address of the host: its IPv4 addresses are " + own
                            + requested
                                    .map(other -> ", which do not include " + other)
                                    .orElse(""),
                    "set the `ip` variable of this host in the inventory to the address that the other hosts use to"
                            + " reach it");
        }
        var joined = new HostQuery.FileStatQuery(KubeadmFiles.DIRECTORY + "/kubelet.conf");
        host.query(List.of(joined));
        if (facts.member().isPresent()
                || facts.manifests()
                        .filter(directory -> !directory.manifests().isEmpty())
                        .isPresent()) {
            reportHostAlreadyInUse("the host already has a complete or partial control plane");
        } else if (host.getResult(joined) instanceof HostQueryResult.PathInfo) {
            reportHostAlreadyInUse("the host is already a node of a cluster: " + joined.path() + " exists");
        }
    }

    String name() {
        return name;
    }

    /** Returns the new host's IPv4 address. Call this method only if no errors were reported for the host. */
    String address() {
        return addresses.getFirst();
    }

    /**
     * Determines the files, certificates and settings that the new host will receive.
     *
     * @param obsoleteNames the names and addresses that its certificates must not include
     * @param endpoint the endpoint at which clients reach the API
     * @param hasBinding whether the cluster has {@link KubeadmFiles#KUBELET_CLIENT_BINDING}
     */
    NewControlPlaneHost collect(
            ControlPlaneConfigTemplate template,
            Set<String> obsoleteNames,
            String endpoint,
            boolean tainted,
            boolean hasBinding,
            RemoteFileResolver remote)
            throws MemberConfigException, IOException, NodeUnreachableException {
        template.describeMultipleAddresses()
                .ifPresent(description -> problems.add(NewControlPlaneFacts.createFollowUpWarning(
                        template.host() + " uses multiple addresses (" + description
                                + "), but a new host is configured with only one address",
                        "configure the additional addresses on the new host after the run")));
        int minor = checkPrerequisites(template);
        var files = new ArrayList<NewControlPlaneHost.FileCopy>();
        for (var file : template.sharedFiles()) {
            var content = template.buildFileContentForNewHost(file, name, address());
            warnAboutObsoleteHostNames(obsoleteNames, file.path(), new String(content, StandardCharsets.UTF_8));
            files.add(new NewControlPlaneHost.FileCopy(
                    file.path(),
                    remote.writePrivateFile(file.path().substring(file.path().lastIndexOf('/') + 1), content),
                    file.attributes()));
        }
        var apiNames = new TreeSet<>(findSubjectAlternativeNamesToKeep(template, "apiserver.crt", obsoleteNames));
        apiNames.add(ControlPlaneConfigTemplate.parseHost(endpoint));
        var kubelet = template.getFileText(KubeadmFiles.KUBELET)
                + Optional.ofNullable(facts.units().get(KUBELET_UNIT))
                        .map(SystemdUnitFacts::formatProperties)
                        .orElse("");
        var newHost = new NewControlPlaneHost(
                buildExpectedFactsForNewHost(template, obsoleteNames),
                name,
                address(),
                template.host(),
                endpoint,
                findMissingDirectories(files),
                files,
                new NewControlPlaneHost.CertificateSettings(
                        minor,
                        template.port(),
                        template.findApiServerFlag("service-cluster-ip-range").orElse("10.0.0.0/24"),
                        List.copyOf(apiNames),
                        findSubjectAlternativeNamesToKeep(template, "etcd/server.crt", obsoleteNames)),
                !kubelet.contains("register-node=false") && !kubelet.contains("registerNode: false"),
                tainted,
                kubelet.contains("rotateCertificates: true"),
                new StaticPodCopyPlanner(host, template, obsoleteNames, problems).plan(remote::writePrivateFile),
                !hasBinding && canCreateKubeletClientRoleBinding());
        problems.addAll(host.listProblems(HostFactCollector::buildHint));
        return newHost;
    }

    /**
     * Returns whether the host has kubectl, which is needed to create the ClusterRoleBinding for the API server's
     * kubelet client. Reports an error if kubectl is missing and the kubeadm version is known to need the binding.
     *
     * <p>If kubectl is present, the binding is created for every kubeadm version. It is harmless, and vendors may
     * backport the kubeadm change that requires it.
     */
    private boolean canCreateKubeletClientRoleBinding() throws NodeUnreachableException {
        if (host.queryUncached(KUBECTL) instanceof HostQueryResult.ToolInfo) {
            return true;
        }
        if (shouldOmitGroupFromKubeletClientCert(getToolVersion(KUBEADM))) {
            reportProblem(
                    "missing-prerequisite",
                    "kubeadm " + getToolVersion(KUBEADM) + " requires the ClusterRoleBinding "
                            + KubeadmFiles.KUBELET_CLIENT_BINDING
                            + ", which does not exist in the cluster and cannot be created because kubectl is not"
                            + " installed on this host",
                    "install kubectl on this host");
        }
        return false;
    }

    /**
     * Returns whether this kubeadm version issues apiserver-kubelet-client.crt without an RBAC group in its subject
     * (kubernetes/kubernetes#138957).
     */
    static boolean shouldOmitGroupFromKubeletClientCert(String kubeadmVersion) {
        var version = KUBERNETES_VERSION.matcher(kubeadmVersion);
        if (!version.find()) {
            return false;
        }
        int minor = Integer.parseInt(version.group(1));
        int patch = Integer.parseInt(version.group(2));
        return minor > 36 || patch >= FIRST_PATCH_WITHOUT_GROUP.getOrDefault(minor, Integer.MAX_VALUE);
    }

    private static List<String> findSubjectAlternativeNamesToKeep(
            ControlPlaneConfigTemplate template, String certificate, Set<String> obsoleteNames)
            throws MemberConfigException {
        return PemCertificates.findNames(template.parseCertificate(certificate)).orElse(List.of()).stream()
                .filter(each -> !obsoleteNames.contains(each))
                .toList();
    }

    /** Checks the host's binaries, services and images, and returns the minor version of its kubeadm. */
    private int checkPrerequisites(ControlPlaneConfigTemplate template)
            throws MemberConfigException, NodeUnreachableException {
        var enabled = new HostQuery.SystemdUnitPropertiesQuery(KUBELET_UNIT, List.of("UnitFileState"));
        host.query(Stream.<HostQuery>concat(
                        Stream.of(KUBEADM, KUBELET_BINARY, enabled, new RunningContainersQuery()),
                        template.findPrerequisites().stream().map(StartupRequirementQuery::new))
                .toList());
        var image = StaticPodManifest.parse(template.getFileText(
                        ControlPlaneConfigTemplate.getManifestPath(ControlPlaneConfigTemplate.API_SERVER)))
                .image();
        for (var binary : List.of(KUBEADM, KUBELET_BINARY)) {
            var hint = "install the " + binary.program() + " version that matches " + image;
            if (parseMinorVersion(getToolVersion(binary)).isEmpty()) {
                reportProblem(
                        "missing-prerequisite",
                        binary.program() + " is not installed or does not report its version",
                        hint);
            } else if (!parseMinorVersion(getToolVersion(binary)).equals(parseMinorVersion(image))) {
                reportProblem(
                        "kubernetes-version-mismatch",
                        "the " + binary.program() + " version on this host is " + getToolVersion(binary)
                                + ", but the API server of the cluster runs " + image,
                        hint);
            }
        }
        if (!facts.units().containsKey(KUBELET_UNIT)
                || host.getResult(enabled, HostQueryResult.PropertyMap.class)
                        .filter(unit -> unit.values().containsValue("disabled"))
                        .isPresent()) {
            reportProblem(
                    "missing-prerequisite",
                    KUBELET_UNIT + " is not installed or not enabled",
                    "install the kubelet, then run `systemctl enable kubelet`");
        }
        if (host.getResult(new RunningContainersQuery()) instanceof HostQueryResult.NotFoundResult) {
            reportProblem(
                    "missing-prerequisite",
                    "no container runtime is responding on this host",
                    "install and start a container runtime, and install crictl");
        }
        for (var need : template.findPrerequisites()) {
            host.getResult(new StartupRequirementQuery(need), HostQueryResult.RequirementCheckResult.class)
                    .flatMap(HostQueryResult.RequirementCheckResult::reason)
                    .ifPresent(reason -> reportProblem(
                            "missing-prerequisite",
                            need.component() + " needs " + need.describe() + ", but " + reason,
                            need instanceof StartupRequirement.RequiredImage lacking
                                    ? "run `crictl pull " + lacking.name() + "` on this host (package cri-tools)"
                                    : "set up the missing prerequisite on this host in the same way as on "
                                            + template.host()));
        }
        return parseMinorVersion(getToolVersion(KUBEADM)).orElse(0);
    }

    /** Warns if the new host's container runtime differs from the runtime recorded in the old host's Node object. */
    void checkContainerRuntime(String runtime) throws NodeUnreachableException {
        var old = Pattern.compile("(containerd|cri-o|docker)://(\\d+\\.\\d+)\\..*")
                .matcher(runtime);
        if (old.matches()) {
            var binary = new HostQuery.BinaryLookupQuery(old.group(1).replace("-", ""), List.of("--version"));
            host.query(List.of(binary));
            if (!getToolVersion(binary).matches(".*[ v]" + Pattern.quote(old.group(2)) + "\\..*")) {
                problems.add(Problem.onHost(
                                facts.host(),
                                "runtime-mismatch",
                                "the old host ran " + runtime + ", but this host has "
                                        + (getToolVersion(binary).isEmpty()
                                                ? "no " + binary.program()
                                                : getToolVersion(binary)),
                                "make sure that the container runtime uses the same socket and cgroup driver as on the"
                                        + " old host, because the kubelet receives the old configuration")
                        .asWarning());
            }
        }
    }

    private String getToolVersion(HostQuery.BinaryLookupQuery binary) {
        return host.getResult(binary, HostQueryResult.ToolInfo.class)
                .map(HostQueryResult.ToolInfo::version)
                .orElse("");
    }

    private static Optional<Integer> parseMinorVersion(String text) {
        return KUBERNETES_VERSION
                .matcher(text)
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .findFirst();
    }

    private List<String> findMissingDirectories(List<NewControlPlaneHost.FileCopy> files)
            throws NodeUnreachableException {
        var directories = new TreeSet<>(List.of(KubeadmFiles.MANIFESTS));
        for (var file : files) {
            for (int slash = file.path().indexOf('/', 1);
                    slash > 0;
                    slash = file.path().indexOf('/', slash + 1)) {
                directories.add(file.path().substring(0, slash));
            }
        }
        host.query(directories.stream()
                .<HostQuery>map(HostQuery.FileStatQuery::new)
                .toList());
        return directories.stream()
                .filter(directory -> host.getResult(new HostQuery.FileStatQuery(directory))
                        instanceof HostQueryResult.NotFoundResult)
                .toList();
    }

    private HostFacts buildExpectedFactsForNewHost(ControlPlaneConfigTemplate template, Set<String> obsoleteNames)
            throws MemberConfigException, NodeUnreachableException {
        var manifests = new ArrayList<FileFacts>();
        for (var pod : ControlPlaneComponent.ALL) {
            manifests.add(new FileFacts(
                    ControlPlaneConfigTemplate.getManifestPath(pod),
                    rewriteManifestWithNewHostAddress(template, pod, obsoleteNames),
                    PathAttributes.PRIVATE_FILE));
        }
        var directory = new ManifestDirectory(
                KubeadmFiles.MANIFESTS,
                manifests,
                facts.manifests().map(ManifestDirectory::otherFiles).orElse(List.of()),
                Optional.empty());
        var certificates = new ArrayList<CertificateFacts>();
        for (var caFile : List.of("ca.crt", "etcd/ca.crt")) {
            var read = template.parseCertificate(caFile);
            certificates.add(new CertificateFacts(
                    KubeadmFiles.PKI + "/" + caFile,
                    read.getSubjectX500Principal().getName(),
                    read.getNotAfter().toInstant(),
                    Optional.empty()));
        }
        // On a new host, the kubelet keeps failing because it has no configuration yet. The run installs the
        // configuration, so predict that the kubelet will be active.
        var units = new HashMap<>(facts.units());
        units.computeIfPresent(
                KUBELET_UNIT,
                (_, unit) ->
                        new SystemdUnitFacts(KUBELET_UNIT, Map.of("ActiveState", "active"), unit.dropInFolderExists()));
        return new HostFacts(
                facts.host(),
                facts.identity(),
                facts.clockSkew(),
                facts.tools(),
                Optional.of(directory),
                units,
                facts.containers(),
                Optional.of(predictMemberFacts(directory.manifest("etcd").orElseThrow())),
                certificates,
                facts.problems(),
                Optional.empty(),
                Optional.empty(),
                template.findEncryptionConfig(),
                facts.paths(),
                Optional.empty(),
                facts.lineage(),
                facts.runtime());
    }

    private String rewriteManifestWithNewHostAddress(
            ControlPlaneConfigTemplate template, String pod, Set<String> obsoleteNames) throws MemberConfigException {
        var text = template.adaptFileForHost(ControlPlaneConfigTemplate.getManifestPath(pod), name, address());
        if (pod.equals("etcd")) {
            var manifest = StaticPodManifest.parse(text);
            var alone =
                    name + "=" + manifest.flag("initial-advertise-peer-urls").orElse("");
            text = manifest.withFlag("name", name)
                    .withFlag("initial-cluster", alone)
                    .withFlag("initial-cluster-state", "existing")
                    .text();
        }
        warnAboutObsoleteHostNames(obsoleteNames, ControlPlaneConfigTemplate.getManifestPath(pod), text);
        return text;
    }

    private void warnAboutObsoleteHostNames(Set<String> obsoleteNames, String path, String text) {
        var named = HostNameMatcher.buildHostPattern(obsoleteNames)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        if (!named.isEmpty() && !KubeadmFiles.CA_FILES.contains(path)) {
            problems.add(NewControlPlaneFacts.createFollowUpWarning(
                    path + " still refers to the names or addresses of old hosts: " + named,
                    "replace the old names and addresses in " + path
                            + " on the new hosts. Keep an old name if that host remains in use, or if the name"
                            + " is the issuer or audience of service account tokens"));
        }
    }

    private MemberFacts predictMemberFacts(FileFacts manifest) throws MemberConfigException, NodeUnreachableException {
        var config = MemberConfig.fromManifest(StaticPodManifest.parse(manifest.text()));
        var collector = new DataDirectoryFactCollector(host);
        var data = collector.collect(config.dataDir(), "member", config.dataDir() + "/member/wal");
        if (data.memberPresent()) {
            reportHostAlreadyInUse(data.path() + " already contains etcd member data");
        }
        var wal = config.walDir();
        return new MemberFacts(
                name,
                config.initialAdvertisePeerUrls(),
                config.advertiseClientUrls(),
                MemberEndpointResolver.of(config).stream()
                        .findFirst()
                        .orElseThrow(() -> new MemberConfigException(
                                "none of the etcd member's client URLs contains a hostname or IP address")),
                new MemberConfigSource.StaticPodSource(manifest),
                config.flags(),
                config.image(),
                data,
                wal.isPresent() ? Optional.of(collector.collect(wal.get(), "", wal.get())) : Optional.empty(),
                new MemberStatusResult.UnreachableMemberStatus(
                        "the member has not started yet on the new host", MemberUnreachableReason.NOTHING_LISTENS));
    }

    private void reportHostAlreadyInUse(String reason) {
        reportProblem(
                "host-not-new",
                reason,
                "check the inventory, and run " + SuggestedCommand.of("runs").inBackticks()
                        + " to see whether an earlier run must be resumed or rolled back. For a host that already"
                        + " has a control plane, use "
                        + SuggestedCommand.of("apply", "restore", "-i", "CLUSTER_INVENTORY")
                                .withInputs("snapshot=BACKUP")
                                .inBackticks()
                        + " or "
                        + SuggestedCommand.of("apply", "rejoin", "-i", "CLUSTER_INVENTORY")
                                .withInputs("member=" + facts.host())
                                .inBackticks()
                        + " with the inventory of that cluster");
    }

    private void reportProblem(String code, String summary, String hint) {
        problems.add(Problem.onHost(facts.host(), code, summary, hint));
    }
}
