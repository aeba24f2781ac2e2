package dev.runbook.survey;

import dev.runbook.etcd.aftercare.SiteObjects;
import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.config.MemberConfig;
import dev.runbook.etcd.config.StaticPodManifest;
import dev.runbook.facts.CertificateFacts;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.facts.ManifestFolder;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.facts.NewHost;
import dev.runbook.facts.NewSite;
import dev.runbook.facts.Silence;
import dev.runbook.facts.UnitFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Attributes;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Need;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.survey.start.HostAddresses;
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

/** Asks a host without a control plane whether it can run that of another host, and predicts its facts with it. */
final class NewHostSurvey {
    private static final String KUBELET = "kubelet.service";
    private static final Pattern RELEASE = Pattern.compile("(?:^|[ :])v1\\.(\\d{1,3})\\.(\\d{1,4})");
    private static final Map<Integer, Integer> FIRST_PATCH_WITHOUT_GROUP = Map.of(33, 12, 34, 8, 35, 5, 36, 1);
    private static final Query.FindTool KUBECTL = new Query.FindTool("kubectl", List.of("version", "--client"));
    private static final Query.FindTool KUBEADM = new Query.FindTool("kubeadm", List.of("version", "-o", "short"));
    private static final Query.FindTool KUBELET_PROGRAM = new Query.FindTool("kubelet", List.of("--version"));

    private final QueryingNode host;
    private final HostFacts facts;
    private final List<Problem> problems;
    private final String name;
    private final List<String> addresses;

    NewHostSurvey(Node node, HostFacts facts, Optional<String> address, List<Problem> problems) throws NodeUnreachable {
        this.host = new QueryingNode(node);
        this.facts = facts;
        this.problems = problems;
        var fields = NodeFields.of(host, facts.units());
        name = fields.nodeName().orElseGet(() -> facts.identity().hostname().toLowerCase(Locale.ROOT));
        var own = HostAddresses.of(node).stream()
                .filter(found -> !found.contains(":"))
                .toList();
        var wanted = address.or(fields::address);
        addresses =
                own.stream().filter(found -> wanted.orElse(found).equals(found)).toList();
        if (addresses.size() != 1) {
            problem(
                    "no-address",
                    "it has the IPv4 addresses " + own
                            + wanted.map(other -> ", and not " + other).orElse(""),
                    "set its variable ip in the inventory to the one at which the other hosts reach it");
        }
        var joined = new Query.Stat(KubeadmFiles.FOLDER + "/kubelet.conf");
        host.query(List.of(joined));
        if (facts.member().isPresent()
                || facts.manifests()
                        .filter(folder -> !folder.manifests().isEmpty())
                        .isPresent()) {
            notNew("it has a control plane, or a part of one");
        } else if (host.answer(joined) instanceof Answer.PathInfo) {
            notNew("it is a node of a cluster: it has " + joined.path());
        }
    }

    String name() {
        return name;
    }

    /** Known where there are no problems. */
    String address() {
        return addresses.getFirst();
    }

    /**
     * What it is to get.
     *
     * @param gone names and addresses that its certificates are not for
     * @param endpoint at which clients reach the API
     * @param hasBinding whether the cluster has {@link KubeadmFiles#KUBELET_CLIENT_BINDING}
     */
    NewHost survey(
            ModelHost model,
            Set<String> gone,
            String endpoint,
            boolean tainted,
            boolean hasBinding,
            SiteSurvey.PrivateFiles copies)
            throws ConfigProblem, IOException, NodeUnreachable {
        model.otherAddresses()
                .ifPresent(what -> problems.add(NewSite.left(
                        model.host() + " has " + what + ", and a new host gets one address for all",
                        "give it the others after the run")));
        int minor = checkPrograms(model);
        var files = new ArrayList<NewHost.Copied>();
        for (var file : model.shared()) {
            var content = model.contentFor(file, name, address());
            warnOf(gone, file.path(), new String(content, StandardCharsets.UTF_8));
            files.add(new NewHost.Copied(
                    file.path(),
                    copies.write(file.path().substring(file.path().lastIndexOf('/') + 1), content),
                    file.attributes()));
        }
        var apiNames = new TreeSet<>(names(model, "apiserver.crt", gone));
        apiNames.add(ModelHost.hostOf(endpoint));
        var kubelet = model.text(KubeadmFiles.KUBELET)
                + Optional.ofNullable(facts.units().get(KUBELET))
                        .map(UnitFacts::shown)
                        .orElse("");
        var made = new NewHost(
                predicted(model, gone),
                name,
                address(),
                model.host(),
                endpoint,
                missingFolders(files),
                files,
                new NewHost.Certificates(
                        minor,
                        model.port(),
                        model.flag("service-cluster-ip-range").orElse("10.0.0.0/24"),
                        List.copyOf(apiNames),
                        names(model, "etcd/server.crt", gone)),
                !kubelet.contains("register-node=false") && !kubelet.contains("registerNode: false"),
                tainted,
                kubelet.contains("rotateCertificates: true"),
                new StaticPodCopies(host, model, gone, problems).plan(copies),
                !hasBinding && canCreateBinding());
        problems.addAll(host.problems());
        return made;
    }

    /**
     * Returns whether the host has kubectl. A missing kubectl is a problem only if the host's certificate is known to need the binding.
     * With kubectl the binding is always created: it is harmless, and vendors may backport the change to other versions.
     */
    private boolean canCreateBinding() throws NodeUnreachable {
        if (host.once(KUBECTL) instanceof Answer.Tool) {
            return true;
        }
        if (issuesKubeletClientWithoutGroup(version(KUBEADM))) {
            problem(
                    "new-host-lacks",
                    "kubeadm " + version(KUBEADM) + " needs the ClusterRoleBinding "
                            + KubeadmFiles.KUBELET_CLIENT_BINDING
                            + ", which the cluster does not have, and this host has no kubectl to create it",
                    "install kubectl on this host");
        }
        return false;
    }

    /** Returns whether a version of kubeadm issues apiserver-kubelet-client.crt without a group (kubernetes/kubernetes#138957). */
    static boolean issuesKubeletClientWithoutGroup(String kubeadmVersion) {
        var version = RELEASE.matcher(kubeadmVersion);
        if (!version.find()) {
            return false;
        }
        int minor = Integer.parseInt(version.group(1));
        int patch = Integer.parseInt(version.group(2));
        return minor > 36 || patch >= FIRST_PATCH_WITHOUT_GROUP.getOrDefault(minor, Integer.MAX_VALUE);
    }

    private static List<String> names(ModelHost model, String certificate, Set<String> gone) throws ConfigProblem {
        return CertificateSurvey.names(model.certificate(certificate)).orElse(List.of()).stream()
                .filter(each -> !gone.contains(each))
                .toList();
    }

    /** Returns the MINOR of its kubeadm. */
    private int checkPrograms(ModelHost model) throws ConfigProblem, NodeUnreachable {
        var enabled = new Query.UnitProperties(KUBELET, List.of("UnitFileState"));
        host.query(Stream.<Query>concat(
                        Stream.of(KUBEADM, KUBELET_PROGRAM, enabled, new Query.RunningContainers()),
                        model.needs().stream().map(Query.LackOf::new))
                .toList());
        var image = StaticPodManifest.parse(model.text(ModelHost.manifest(ModelHost.API_SERVER)))
                .image();
        for (var program : List.of(KUBEADM, KUBELET_PROGRAM)) {
            var next = "install the " + program.program() + " of the release of " + image;
            if (minor(version(program)).isEmpty()) {
                problem("new-host-lacks", "it has no " + program.program() + " that tells its version", next);
            } else if (!minor(version(program)).equals(minor(image))) {
                problem(
                        "other-kubernetes",
                        "its " + program.program() + " is " + version(program) + ", and the cluster's API server is "
                                + image,
                        next);
            }
        }
        if (!facts.units().containsKey(KUBELET)
                || host.answer(enabled, Answer.Properties.class)
                        .filter(unit -> unit.values().containsValue("disabled"))
                        .isPresent()) {
            problem(
                    "new-host-lacks",
                    "it has no " + KUBELET + " that starts with the machine",
                    "install it, then `systemctl enable kubelet`");
        }
        if (host.answer(new Query.RunningContainers()) instanceof Answer.Missing) {
            problem("new-host-lacks", "it has no container runtime that answers", "install and start one, with crictl");
        }
        for (var need : model.needs()) {
            host.answer(new Query.LackOf(need), Answer.Lack.class)
                    .flatMap(Answer.Lack::why)
                    .ifPresent(why -> problem(
                            "new-host-lacks",
                            need.component() + " needs " + need.describe() + ", and " + why,
                            need instanceof Need.Image lacking
                                    ? "`crictl pull " + lacking.name() + "` there"
                                    : "provide it there, as it is on " + model.host()));
        }
        return minor(version(KUBEADM)).orElse(0);
    }

    /** @param runtime of the old host, as its Node object has it */
    void checkRuntime(String runtime) throws NodeUnreachable {
        var old = Pattern.compile("(containerd|cri-o|docker)://(\\d+\\.\\d+)\\..*")
                .matcher(runtime);
        if (old.matches()) {
            var program = new Query.FindTool(old.group(1).replace("-", ""), List.of("--version"));
            host.query(List.of(program));
            if (!version(program).matches(".*[ v]" + Pattern.quote(old.group(2)) + "\\..*")) {
                problems.add(Problem.on(
                                facts.host(),
                                "other-runtime",
                                "the old host ran " + runtime + ", and this one has "
                                        + (version(program).isEmpty() ? "no " + program.program() : version(program)),
                                "its socket and cgroup driver must be those of the old one, because the kubelet gets"
                                        + " the old configuration")
                        .asWarning());
            }
        }
    }

    private String version(Query.FindTool program) {
        return host.answer(program, Answer.Tool.class).map(Answer.Tool::version).orElse("");
    }

    private static Optional<Integer> minor(String text) {
        return RELEASE.matcher(text)
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .findFirst();
    }

    private List<String> missingFolders(List<NewHost.Copied> files) throws NodeUnreachable {
        var folders = new TreeSet<>(List.of(KubeadmFiles.MANIFESTS));
        for (var file : files) {
            for (int slash = file.path().indexOf('/', 1);
                    slash > 0;
                    slash = file.path().indexOf('/', slash + 1)) {
                folders.add(file.path().substring(0, slash));
            }
        }
        host.query(folders.stream().<Query>map(Query.Stat::new).toList());
        return folders.stream()
                .filter(folder -> host.answer(new Query.Stat(folder)) instanceof Answer.Missing)
                .toList();
    }

    private HostFacts predicted(ModelHost model, Set<String> gone) throws ConfigProblem, NodeUnreachable {
        var manifests = new ArrayList<FileFacts>();
        for (var pod : HostSurvey.PODS) {
            manifests.add(new FileFacts(ModelHost.manifest(pod), manifest(model, pod, gone), Attributes.PRIVATE_FILE));
        }
        var folder = new ManifestFolder(
                KubeadmFiles.MANIFESTS,
                manifests,
                facts.manifests().map(ManifestFolder::strangers).orElse(List.of()));
        var certificates = new ArrayList<CertificateFacts>();
        for (var authority : List.of("ca.crt", "etcd/ca.crt")) {
            var read = model.certificate(authority);
            certificates.add(new CertificateFacts(
                    KubeadmFiles.PKI + "/" + authority,
                    read.getSubjectX500Principal().getName(),
                    read.getNotAfter().toInstant()));
        }
        // Without its configuration a kubelet fails again and again, which says nothing of how it will do.
        var units = new HashMap<>(facts.units());
        units.computeIfPresent(
                KUBELET,
                (_, unit) -> new UnitFacts(KUBELET, Map.of("ActiveState", "active"), unit.dropInFolderExists()));
        return new HostFacts(
                facts.host(),
                facts.identity(),
                facts.clockSkew(),
                facts.tools(),
                Optional.of(folder),
                units,
                facts.containers(),
                Optional.of(member(folder.manifest("etcd").orElseThrow())),
                certificates,
                facts.problems(),
                Optional.empty(),
                Optional.empty(),
                model.encryption(),
                facts.paths(),
                Optional.empty());
    }

    private String manifest(ModelHost model, String pod, Set<String> gone) throws ConfigProblem {
        var text = model.adapted(ModelHost.manifest(pod), name, address());
        if (pod.equals("etcd")) {
            var manifest = StaticPodManifest.parse(text);
            var alone =
                    name + "=" + manifest.flag("initial-advertise-peer-urls").orElse("");
            text = manifest.withFlag("name", name)
                    .withFlag("initial-cluster", alone)
                    .withFlag("initial-cluster-state", "existing")
                    .text();
        }
        warnOf(gone, ModelHost.manifest(pod), text);
        return text;
    }

    private void warnOf(Set<String> gone, String path, String text) {
        var named = SiteObjects.anyOf(gone)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        if (!named.isEmpty() && !KubeadmFiles.AUTHORITIES.contains(path)) {
            problems.add(NewSite.left(
                    path + " still names " + named,
                    "correct it on the new hosts, unless that host stays, or it is the issuer or audience of tokens"));
        }
    }

    private MemberFacts member(FileFacts manifest) throws ConfigProblem, NodeUnreachable {
        var config = MemberConfig.fromManifest(manifest.path(), StaticPodManifest.parse(manifest.text()));
        var survey = new DataSurvey(host);
        var data = survey.survey(config.dataDir(), "member", config.dataDir() + "/member/wal");
        if (data.memberPresent()) {
            notNew(data.path() + " has the data of a member");
        }
        var wal = config.walDir();
        return new MemberFacts(
                name,
                config.initialAdvertisePeerUrls(),
                config.advertiseClientUrls(),
                MemberAccess.of(config).stream()
                        .findFirst()
                        .orElseThrow(() -> new ConfigProblem("its member has no client URL with a host")),
                new MemberSource.StaticPod(manifest),
                config.flags(),
                config.image(),
                data,
                wal.isPresent() ? Optional.of(survey.survey(wal.get(), "", wal.get())) : Optional.empty(),
                LiveMember.Silent.because("it has not started yet", Silence.NOTHING_LISTENS));
    }

    private void notNew(String why) {
        problem(
                "host-not-new",
                why,
                "check the inventory; `runbook runs` tells whether an earlier run is to be resumed or rolled back; for"
                        + " a host that has its control plane use `runbook apply restore` or `runbook apply rejoin`");
    }

    private void problem(String code, String summary, String next) {
        problems.add(Problem.on(facts.host(), code, summary, next));
    }
}
