package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.backup.bundle.RestoredFileValidator;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.facts.DirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.cluster.prerequisites.FilePathFlags;
import dev.runbook.etcd.cluster.prerequisites.PodPrerequisiteFinder;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.core.config.DownwardApiFields;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPod;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stages earlier manifests of the control plane pods on a host, and checks that the pods can start there. */
public final class StageManifestsStep extends ControlPlaneStep<StageManifestsStep.Parameters> {
    private static final String BACKUP = "backup";
    private static final String KUBEADM = "kubeadm";
    private static final String CURRENT = "current";

    public record Parameters(
            @Doc("Source of the manifests. Use `backup` for the manifests in the backup, `kubeadm` for the copies"
                    + " that the last kubeadm upgrade saved on each host, a run ID for the manifests that the run"
                    + " replaced, or `current` to keep the current manifests.")
            String from,

            @Doc("The backup that contains the manifests. The backup must be in a store and must include the host"
                    + " files.")
            Optional<Path> backup,

            @Doc("The problem codes to report as warnings instead of errors. The only supported code is"
                    + " unsigned-host-files.")
            List<String> allow) {
        public Parameters {
            if (!List.of(BACKUP, KUBEADM, CURRENT).contains(from) && !RunIdentity.isValidRunId(from)) {
                throw new IllegalArgumentException(
                        "the manifest source must be `backup`, `kubeadm`, `current` or a run ID, but is " + from);
            }
        }
    }

    public StageManifestsStep() {
        super(
                "stage-manifests",
                Parameters.class,
                "Copies the control plane manifests from before an upgrade to a staging directory, pulls their images,"
                        + " and checks that the files they reference exist. Running pods are not affected.");
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration(
                        "etcd_image",
                        ValueType.STRING,
                        "The etcd image in the staged manifests. Empty if the image is unchanged."),
                new StepOutputDeclaration(
                        "etcd_version",
                        ValueType.STRING,
                        "The etcd version in the staged manifests. Empty if the image is unchanged."));
    }

    private static Optional<String> findManifestBackupDirectory(Parameters parameters, HostFacts host) {
        var from = parameters.from();
        if (from.equals(BACKUP) || from.equals(CURRENT)) {
            return Optional.empty();
        }
        return host.manifests()
                .map(directory -> RunDirectories.getParentPath(directory.path())
                        + (from.equals(KUBEADM) ? "/tmp/kubeadm-backup-manifests-*" : "/runbook-" + from));
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        var requests = new ArrayList<FactRequest>();
        findManifestBackupDirectory(parameters, host)
                .map(DirectoryListingRequest::new)
                .ifPresent(requests::add);
        if (!parameters.from().equals(CURRENT)) {
            requests.add(new KubeletVersionsRequest());
            requests.addAll(ImagePulls.listFactRequests(host));
        }
        return requests;
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var directory =
                context.facts().manifests().filter(found -> !found.manifests().isEmpty());
        if (directory.isEmpty() || parameters.from().equals(CURRENT)) {
            return ManifestStagingPlanner.createNoOpPlan(
                    directory.isEmpty() ? "this host has no static pods" : "the current manifests are left unchanged");
        }
        var all = new LinkedHashMap<String, PreviousManifests>();
        try {
            for (var host : context.stepHosts()) {
                all.put(
                        host,
                        loadPreUpgradeManifests(
                                parameters, context, context.cluster().of(host)));
            }
        } catch (IOException e) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "bad-archive",
                    "cannot read the host files in the backup: " + e.getMessage(),
                    "use another backup"));
        }
        var own = Objects.requireNonNull(all.get(context.host()));
        if (parameters.from().equals(KUBEADM)) {
            // A failed kubeadm upgrade may have skipped some hosts. On those hosts, the latest backup directory belongs
            // to the previous upgrade.
            var last = all.values().stream()
                    .filter(each -> !each.texts().isEmpty())
                    .max(Comparator.comparing(PreviousManifests::source))
                    .orElse(own);
            if (last.changesImages() && last.hasSameImagesAs(own.current())) {
                return ManifestStagingPlanner.createNoOpPlan("the last kubeadm upgrade did not change this host");
            }
            if (!last.hasSameImagesAs(own.mergeWithCurrent())) {
                return createFailureForMissingManifestBackup(
                        context,
                        "the hosts have manifest backups from different upgrades: the container images in "
                                + own.source() + " differ from those in " + last.source() + " on another host");
            }
        }
        // A run keeps backup copies of only those manifests that it changed.
        if (own.texts().isEmpty() && !RunIdentity.isValidRunId(parameters.from())) {
            return createFailureForMissingManifestBackup(
                    context, own.source() + " contains no manifests for this host");
        }
        if (all.values().stream().allMatch(each -> each.mergeWithCurrent().equals(each.current()))) {
            return createFailureForMissingManifestBackup(
                    context,
                    "the manifests in " + own.source()
                            + " are identical to the current manifests, so they cannot be used to undo an upgrade");
        }
        Optional<Problem> signature = Optional.empty();
        if (parameters.from().equals(BACKUP)) {
            signature = parameters
                    .backup()
                    .flatMap(backup ->
                            RestoredFileValidator.checkSignature(context.files(), backup, parameters.allow()));
        }
        if (signature.filter(Problem::isError).isPresent()) {
            return StepPlan.PlanningFailure.createFailure(signature.get());
        }
        return new ManifestStagingPlanner(context, directory.get()).plan(own.texts(), own.source(), signature);
    }

    private static StepPlan createFailureForMissingManifestBackup(ControlPlaneContext context, String reason) {
        return context.createPlanningFailure(
                "no-earlier-manifests",
                reason,
                "specify a backup that "
                        + SuggestedCommand.of("apply", "backup-offsite").inBackticks()
                        + " created before the upgrade (see `runbook backups list STORE`). After `kubeadm"
                        + " upgrade`, you can pass -e manifests=kubeadm. To revert only etcd, pass -e version=VERSION");
    }

    private PreviousManifests loadPreUpgradeManifests(
            Parameters parameters, ControlPlaneContext context, HostFacts host) throws IOException {
        var sourcePath = findManifestBackupDirectory(parameters, host);
        var retained = sourcePath.flatMap(path -> context.cluster().findDirectory(host.host(), path));
        var earlier = new TreeMap<String, String>();
        var present = new TreeMap<String, String>();
        for (var pod : host.manifests()
                .map(ManifestDirectory::groupByComponent)
                .orElseGet(LinkedHashMap::new)
                .entrySet()) {
            var file = pod.getValue();
            var text = sourcePath.isEmpty() && parameters.backup().isPresent()
                    ? readFromBackup(context, parameters.backup().get(), host.host(), file.path())
                    : retained.flatMap(found -> findManifestText(found, file));
            text.ifPresent(found -> earlier.put(pod.getKey(), found));
            present.put(pod.getKey(), file.text());
        }
        return new PreviousManifests(
                retained.map(DirectoryFacts::path).or(() -> sourcePath).orElse("the backup"), earlier, present);
    }

    /** Reads a host's file from the backup that contains a snapshot. Returns empty if there is no such file. */
    private static Optional<String> readFromBackup(ControlPlaneContext context, Path snapshot, String host, String path)
            throws IOException {
        var tar = BackupResolver.of(context.files().remote())
                .readHostFiles(snapshot)
                .get(host);
        return tar == null
                ? Optional.empty()
                : HostFileTarArchive.read(new ByteArrayInputStream(tar)).readFileText(path);
    }

    private static Optional<String> findManifestText(DirectoryFacts directory, FileFacts present) {
        var path = directory.path() + "/" + RunDirectories.getFileName(present.path());
        return directory.manifests().stream()
                .filter(file -> file.path().equals(path) || file.path().equals(path + ".before"))
                .map(FileFacts::text)
                .findFirst();
    }

    /**
     * Plans the actions that copy earlier static pod manifests to a staging directory. Unchanged manifests are skipped.
     */
    private record ManifestStagingPlanner(ControlPlaneContext context, ManifestDirectory directory) {
        private static final Map<String, Object> UNCHANGED_ETCD_OUTPUTS = Map.of("etcd_image", "", "etcd_version", "");

        private static final Set<String> PREFLIGHT_FLAGS =
                Set.of("quota-backend-bytes", "encryption-provider-config", "etcd-servers");

        private static final Pattern KUBERNETES_VERSION = Pattern.compile("v?1\\.(\\d{1,3})\\.\\d+[\\w.+-]*");

        static StepPlan createNoOpPlan(String reason) {
            return StepPlan.PlannedActions.builder()
                    .outputs(UNCHANGED_ETCD_OUTPUTS)
                    .notes(List.of(reason))
                    .build();
        }

        /**
         * Plans the actions that copy earlier static pod manifests to a staging directory. The manifests are keyed by
         * pod name. The plan includes any warning about the source of the manifests.
         */
        StepPlan plan(Map<String, String> earlier, String source, Optional<Problem> sourceWarning) {
            var other = new LinkedHashMap<>(earlier);
            directory.groupByComponent().forEach((pod, present) -> other.remove(pod, present.text()));
            if (other.isEmpty()) {
                return createNoOpPlan("the current manifests already match the manifests in " + source);
            }
            try {
                var actions = new ActionListBuilder(context.predictedHostState());
                var refusal = ImagePulls.addPulls(context, actions, stageManifests(other, actions));
                if (refusal.isPresent()) {
                    return StepPlan.PlanningFailure.createFailure(refusal.get());
                }
                var etcd = other.get(ETCD);
                return StepPlan.PlannedActions.builder()
                        .actions(actions.toList())
                        .outputs(etcd == null ? UNCHANGED_ETCD_OUTPUTS : buildEtcdVersionOutputs(etcd))
                        .notes(List.of("manifests from " + source + ": " + String.join(", ", other.keySet())))
                        .warnings(Stream.concat(sourceWarning.stream(), collectWarnings(other).stream())
                                .toList())
                        .build();
            } catch (MemberConfigException e) {
                return context.createPlanningFailure(
                        "incompatible-manifest",
                        "a manifest in " + source + " cannot be used on this host: " + e.getMessage(),
                        "use a more recent backup, or revert only etcd with -e version=VERSION");
            }
        }

        /** Adds the actions that stage the manifests, and returns what their pods need in order to start. */
        private List<StartupRequirement> stageManifests(Map<String, String> manifests, ActionListBuilder actions)
                throws MemberConfigException {
            var needs = new PrerequisiteCollector();
            var mover = new StaticPodManifestMover(context, directory, Duration.ZERO);
            for (var each : manifests.entrySet()) {
                var pod = each.getKey();
                if (StaticPod.read(each.getValue())
                        .flatMap(found -> found.findContainer(pod))
                        .isEmpty()) {
                    throw new MemberConfigException(
                            directory.fileName(pod) + " does not define a pod with a container named " + pod);
                }
                PodPrerequisiteFinder.collectPrerequisites(needs, pod, each.getValue(), Optional.empty());
                var staged = mover.stagedManifestPath(pod);
                actions.ensureDirectory(RunDirectories.getParentPath(staged));
                actions.createFile(staged, each.getValue(), PathAttributes.PRIVATE_FILE);
            }
            return needs.requirements();
        }

        /**
         * Returns the step outputs that describe the etcd version in a manifest from before the upgrade. That manifest
         * must define the same member as the current manifest. The data is restored for the current member, and etcd
         * would start an empty cluster in any other data directory.
         */
        private Map<String, Object> buildEtcdVersionOutputs(String manifest) throws MemberConfigException {
            var earlierMember = parseMember(manifest);
            var currentMember =
                    parseMember(directory.manifest(ETCD).orElseThrow().text());
            if (!describeMemberIdentity(earlierMember).equals(describeMemberIdentity(currentMember))) {
                throw new MemberConfigException("the manifest defines member " + describeMemberIdentity(earlierMember)
                        + ", but the current member is " + describeMemberIdentity(currentMember));
            }
            if (earlierMember.image().equals(currentMember.image())) {
                return UNCHANGED_ETCD_OUTPUTS;
            }
            var image = earlierMember.image().orElse("");
            var release = EtcdVersion.parseFullVersionFromImageTag(image)
                    .orElseThrow(
                            () -> new MemberConfigException("the tag of image " + image + " is not an etcd version"));
            return Map.of("etcd_image", image, "etcd_version", release.toString());
        }

        private MemberConfig parseMember(String manifest) throws MemberConfigException {
            var node = new DownwardApiFields(Optional.of(context.host()), Optional.of("127.0.0.1"));
            return MemberConfig.fromManifest(StaticPodManifest.parse(manifest, node));
        }

        private static String describeMemberIdentity(MemberConfig member) {
            return member.name() + " with peer URL " + String.join(",", member.initialAdvertisePeerUrls())
                    + " and data directory " + member.dataDir()
                    + member.walDir().map(log -> " (WAL directory " + log + ")").orElse("");
        }

        private List<Problem> collectWarnings(Map<String, String> manifests) {
            var warnings = new ArrayList<Problem>();
            manifests.forEach((pod, text) -> {
                var changed = new ArrayList<>(PreviousManifests.findPrerequisites(
                                pod, directory.manifest(pod).orElseThrow().text())
                        .getFlags(pod));
                changed.removeAll(PreviousManifests.findPrerequisites(pod, text).getFlags(pod));
                changed.stream()
                        .map(FilePathFlags.CommandLineFlag::name)
                        .filter(PREFLIGHT_FLAGS::contains)
                        .forEach(flag -> warnings.add(Problem.onHost(
                                        context.host(),
                                        "incompatible-manifest",
                                        "the " + pod + " manifest to be restored omits --" + flag
                                                + " or sets it to a different value than the current manifest. The"
                                                + " pre-flight checks covered only the current value",
                                        "review the manifest diff below, and make sure that the snapshot was taken"
                                                + " while that manifest was in use")
                                .asWarning()));
            });
            Optional.ofNullable(manifests.get(API_SERVER))
                    .flatMap(manifest -> checkKubeletSkew(
                            manifest, context.cluster().forSteps().versions()))
                    .ifPresent(warnings::add);
            return warnings;
        }

        /**
         * Returns a warning that names the kubelets that are newer than the restored API servers, which the version
         * skew policy of Kubernetes forbids. Returns empty if every kubelet is known to be supported.
         */
        private static Optional<Problem> checkKubeletSkew(String apiServerManifest, VersionFacts facts) {
            var api = findImageTag(apiServerManifest)
                    .filter(tag -> parseMinorVersion(tag).isPresent());
            if (api.isEmpty()) {
                return createSkewWarning(
                        "cannot check the kubelet version skew because the restored API server image has no version"
                                + " tag",
                        "compare the output of `kubectl get nodes` and `kubectl version`, and downgrade every kubelet"
                                + " whose minor version is newer than the API server");
            }
            int supported = parseMinorVersion(api.get()).orElseThrow();
            var newer = new TreeMap<String, List<String>>();
            facts.kubelets().forEach((node, version) -> {
                if (parseMinorVersion(version)
                        .filter(minor -> minor > supported)
                        .isPresent()) {
                    newer.computeIfAbsent(version, _ -> new ArrayList<>()).add(node);
                }
            });
            var others = "the kubelet versions of nodes outside this run were not checked; run `kubectl get nodes`";
            if (newer.isEmpty()) {
                return facts.nodesListed()
                        ? Optional.empty()
                        : createSkewWarning(
                                "the restored API servers run " + api.get()
                                        + ", and kubelets must not be newer than this version",
                                others + ", and downgrade every kubelet newer than 1." + supported);
            }
            return createSkewWarning(
                    "these kubelets are newer than the restored API servers (" + api.get() + "): "
                            + newer.entrySet().stream()
                                    .map(group -> group.getKey() + " on " + String.join(", ", group.getValue()))
                                    .collect(Collectors.joining("; ")),
                    "install kubelet 1." + supported
                            + " on each host and restart the kubelet, because Kubernetes does not support this version"
                            + " skew"
                            + (facts.nodesListed() ? "" : "; " + others));
        }

        private static Optional<Problem> createSkewWarning(String summary, String hint) {
            return Optional.of(Problem.onCommandLine(VersionFacts.KUBELET_SKEW, summary, hint)
                    .asWarning());
        }

        private static Optional<String> findImageTag(String manifest) {
            return PreviousManifests.findPrerequisites(API_SERVER, manifest).requirements().stream()
                    .flatMap(need -> need instanceof StartupRequirement.RequiredImage image
                            ? Stream.of(image.name())
                            : Stream.empty())
                    .map(image -> image.replaceFirst("@.*$", ""))
                    .map(image -> image.substring(image.lastIndexOf(':') + 1))
                    .findFirst();
        }

        private static Optional<Integer> parseMinorVersion(String version) {
            var matcher = KUBERNETES_VERSION.matcher(version);
            return matcher.matches() ? Optional.of(Integer.parseInt(matcher.group(1))) : Optional.empty();
        }
    }

    /** A host's earlier static pod manifests, for example from a backup, and its current ones, both by pod name. */
    private record PreviousManifests(String source, Map<String, String> texts, Map<String, String> current) {
        /**
         * Returns the earlier static pod manifests, using the current manifest for each pod that has no earlier one.
         */
        Map<String, String> mergeWithCurrent() {
            var result = new TreeMap<>(current);
            result.putAll(texts);
            return result;
        }

        boolean changesImages() {
            return !hasSameImagesAs(current);
        }

        /** Returns whether the pods that appear in both sets of manifests use the same images. */
        boolean hasSameImagesAs(Map<String, String> others) {
            return mergeWithCurrent().entrySet().stream()
                    .allMatch(pod -> findImages(pod.getValue())
                            .equals(findImages(others.getOrDefault(pod.getKey(), pod.getValue()))));
        }

        private static List<StartupRequirement> findImages(String manifest) {
            return findPrerequisites("", manifest).requirements().stream()
                    .filter(StartupRequirement.RequiredImage.class::isInstance)
                    .toList();
        }

        static PrerequisiteCollector findPrerequisites(String pod, String manifest) {
            var needs = new PrerequisiteCollector();
            PodPrerequisiteFinder.collectPrerequisites(needs, pod, manifest, Optional.empty());
            return needs;
        }
    }
}
