package dev.runbook.etcd.operations.newsite;

import com.google.common.collect.Sets;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect.ReversibleSideEffect;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.backup.bundle.RestoredFileValidator;
import dev.runbook.etcd.cluster.availability.ControlPlaneAvailability;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Installs the files of a stacked control plane on a host that has a container runtime, kubelet and kubeadm. */
public final class PrepareControlPlaneStep extends ControlPlaneStep<PrepareControlPlaneStep.Parameters> {
    /**
     * The error codes that the user may downgrade to warnings. Other errors cannot be downgraded, because the run would
     * fail if it continued.
     */
    private static final Set<String> ACCEPTABLE = Sets.union(
            EarlierHostFilesCheck.CODES,
            Set.of("old-site-reachable", "kubernetes-version-mismatch", "endpoint-removed", "static-pod-not-copied"));

    public record Parameters(
            @Doc("The backup from which the certificates and configuration files are taken. The backup must be in a"
                    + " store. If unset, the files are copied from a healthy host, and hosts that already have an"
                    + " etcd member are left unchanged.")
            Optional<Path> backup,

            @Doc("IPv4 address at which the other hosts reach this host. If unset or empty, the kubelet's address"
                    + " or the host's only address is used.")
            Optional<String> address,

            @Doc("The HOST:PORT at which clients reach the Kubernetes API. Used only if `backup` is set. Defaults"
                    + " to the endpoint recorded in the backup, or to the first new host if the recorded endpoint"
                    + " was one of the old hosts.")
            Optional<String> endpoint,

            @Doc("The existing host that the new host replaces, and whose files are copied to the new host. Ignored"
                    + " if `backup` is set.")
            Optional<String> replaces,

            @Doc("Problem codes to report as warnings instead of errors: old-site-reachable,"
                    + " kubernetes-version-mismatch, endpoint-removed, unsigned-host-files,"
                    + " static-pod-not-copied, ca-changed, service-account-key-changed, kubernetes-version-changed.")
            List<String> allow) {
        public Parameters {
            address = address.filter(text -> !text.isEmpty());
            endpoint = endpoint.filter(text -> !text.isEmpty());
            if (endpoint.filter(text -> !text.matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?:[1-9]\\d{0,4}"))
                    .isPresent()) {
                throw new IllegalArgumentException(
                        "`endpoint` must be HOST:PORT in lower case, such as api.example:6443, not " + endpoint.get());
            }
        }
    }

    public PrepareControlPlaneStep() {
        super(
                "prepare-control-plane",
                Parameters.class,
                "Installs the CA certificates, keys, configuration and manifests of a kubeadm control plane with"
                        + " stacked etcd on a new host. kubeadm issues certificates and kubeconfigs for the host's name"
                        + " and address. The step does not start any component; later steps do.",
                // This step accepts only new hosts, so a service that remains stopped after the step has never served
                // requests.
                StepExecutionRole.DECLARES_OUTAGE);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(new StepOutputDeclaration(
                "endpoint",
                ValueType.STRING,
                "The HOST:PORT at which clients reach the Kubernetes API. This output is available only on new"
                        + " hosts."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        var effects = StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(StepConditions.Precondition.requireFalse(HostStateFlag.COMMITTED));
        // When restoring from a backup, all hosts are new, so nothing is running and there is no data to save.
        return parameters.field("backup") instanceof RawStepParameter.AbsentValue
                ? effects
                : effects.withStateFlagsToSet(
                        ControlPlaneFlag.API_STOPPED, ControlPlaneFlag.MEMBER_STOPPED, ControlPlaneFlag.SNAPSHOT_SAVED);
    }

    /** Later steps are planned as if the new control plane already existed. */
    @Override
    public Facts predictFacts(StepContext general) {
        var context = ControlPlaneContext.of(general);
        return context.site()
                .host(context.host())
                .map(created -> general.facts()
                        .with(ControlPlaneAvailability.beforeStep(context))
                        .with(context.cluster().withHost(created.predicted())))
                .orElse(general.facts());
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return List.of(new NewHostConfigRequest(
                parameters.backup(), parameters.address(), parameters.endpoint(), parameters.replaces()));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var problems = Stream.concat(
                        validateBackup(parameters, context).stream(),
                        context.site().problems().stream()
                                .map(problem -> ACCEPTABLE.contains(problem.code())
                                                && parameters.allow().contains(problem.code())
                                        ? problem.asWarning()
                                        : problem))
                .toList();
        if (problems.stream().anyMatch(Problem::isError)) {
            return new StepPlan.PlanningFailure(
                    problems.stream().filter(Problem::isError).toList());
        }
        var host = context.site().host(context.host());
        if (host.isEmpty()) {
            return parameters.backup().isEmpty() && parameters.replaces().isEmpty()
                    ? context.reportMissingComponent(
                            "this host cannot be set up as a new control plane host. Either it already has an etcd"
                                    + " member, or no healthy host runs etcd as a static pod from which certificates"
                                    + " and manifests could be copied")
                    : context.createPlanningFailure(
                            "host-not-new",
                            "this host cannot be set up as a new control plane host. Either it already has an etcd"
                                    + " member, or no healthy host runs etcd as a static pod from which certificates"
                                    + " and manifests could be copied",
                            "to replace a member without copying host files, run "
                                    + SuggestedCommands.formatApplyCommand(
                                            context.cluster(), "add-member", "member=" + context.host())
                                    + " unless this host is already a member, and then "
                                    + SuggestedCommands.formatApplyCommand(
                                            context.cluster(),
                                            "remove-member",
                                            "member=" + parameters.replaces().orElse("HOST")));
        }
        if (!context.cluster().hostsInGroup("kube_control_plane").contains(context.host())) {
            return context.createPlanningFailure(
                    "api-server-not-in-inventory",
                    "the host would run an API server, but it is not in the kube_control_plane group",
                    "add the host to the kube_control_plane group, so that restores also stop its API server");
        }
        var newHost = host.get();
        var manifests = new TreeMap<String, String>();
        if (parameters.backup().isPresent()) {
            newHost.predicted()
                    .manifests()
                    .orElseThrow()
                    .manifests()
                    .forEach(file -> manifests.put(file.path(), file.text()));
        }
        newHost.staticPods().forEach(pod -> manifests.put(pod.manifest().path(), pod.text()));
        var notes = new ArrayList<>(List.of(
                "node " + newHost.name() + " will be set up at " + newHost.address() + ", using the files from "
                        + newHost.origin(),
                "additional names in the API server certificate: "
                        + String.join(", ", newHost.certificates().apiNames())));
        notes.addAll(RestoredFileValidator.summarizeManifests(manifests));
        return StepPlan.PlannedActions.builder()
                .actions(new HostSetupPlanner(context, newHost).buildActions())
                .outputs(Map.of("endpoint", newHost.endpoint()))
                .notes(notes)
                .diffs(RestoredFileValidator.toMaskedDiffs(manifests))
                .warnings(problems)
                .build();
    }

    private static List<Problem> validateBackup(Parameters parameters, ControlPlaneContext context) {
        var host = context.site().host(context.host());
        if (parameters.backup().isEmpty() || host.isEmpty()) {
            return List.of();
        }
        var paths = host.get().files().stream()
                .map(NewControlPlaneHost.FileCopy::path)
                .toList();
        return Stream.concat(
                        RestoredFileValidator.checkSignature(
                                context.files(), parameters.backup().get(), parameters.allow())
                                .stream(),
                        RestoredFileValidator.checkForNonstandardPaths(paths).stream())
                .toList();
    }

    /**
     * Plans the installation of a new host's files. The files are uploaded or generated in the run's directory and then
     * renamed to their final paths. A rollback leaves no private key on the host.
     */
    private static final class HostSetupPlanner {
        private static final Duration ISSUE_TIMEOUT = Duration.ofMinutes(3);
        private static final String KUBELET_PKI_DIRECTORY = "/var/lib/kubelet/pki";

        private final ControlPlaneContext context;
        private final NewControlPlaneHost host;
        private final ActionListBuilder actions;
        private final String runDirectory;

        HostSetupPlanner(ControlPlaneContext context, NewControlPlaneHost host) {
            this.context = context;
            this.host = host;
            this.actions = new ActionListBuilder(context.predictedHostState());
            this.runDirectory = context.run().resolveRunDirectoryIn(KubeadmFiles.DIRECTORY);
        }

        List<Action> buildActions() {
            if (context.predictedHostState().isUnitRunning(ControlPlaneComponent.KUBELET_UNIT)) {
                actions.add(new SystemdUnitAction.StopUnit(ControlPlaneComponent.KUBELET_UNIT));
            }
            for (var directory : host.directories()) {
                // Restrict access to all directories except those of kubeadm. On the old host, the directory
                // permissions may have been the only protection for the files inside.
                boolean isKubeadmDirectory =
                        KubeadmFiles.REQUIRED_FILES.stream().anyMatch(path -> path.startsWith(directory + "/"));
                actions.ensureDirectory(
                        directory, isKubeadmDirectory ? RunDirectories.PUBLIC : PathAttributes.PRIVATE_DIRECTORY);
            }
            actions.ensureDirectory(runDirectory);
            actions.ensureDirectory(runDirectory + "/pki");
            host.files().forEach(file -> addFileUpload(file, resolveStagingPath(file.path())));
            host.staticPods().forEach(pod -> addFileUpload(pod.manifest(), pod.stagingPath(runDirectory)));
            var issued = new ArrayList<>(KubeadmFiles.PER_HOST_CREDENTIALS);
            if (host.certificates().minor() >= 29) {
                issued.add(KubeadmFiles.SUPER_ADMIN);
            }
            var configuration = runDirectory + "/kubeadm.yaml";
            addFileWrite(configuration, renderKubeadmConfig());
            // If the kubelet reaches the API server, it obtains a client certificate and key that a rollback must
            // delete.
            actions.add(new RunCommandAction(
                    List.of("mkdir", "-p", KUBELET_PKI_DIRECTORY),
                    Optional.empty(),
                    context.timeoutOrDefault(ISSUE_TIMEOUT),
                    new ReversibleSideEffect(List.of(
                            "find",
                            KUBELET_PKI_DIRECTORY,
                            "-name",
                            "kubelet-client-*",
                            "-newer",
                            configuration,
                            "-delete")),
                    Optional.of("create directory " + KUBELET_PKI_DIRECTORY + " if it is missing")));
            issueCredentialsWithKubeadm(
                    issued.stream().filter(path -> !path.endsWith(".conf")), "certs", "all", "--config", configuration);
            issueCredentialsWithKubeadm(
                    issued.stream().filter(path -> path.endsWith(".conf")),
                    "kubeconfig",
                    "all",
                    "--config",
                    configuration,
                    "--kubeconfig-dir",
                    runDirectory);
            Stream.concat(host.files().stream().map(NewControlPlaneHost.FileCopy::path), issued.stream())
                    .forEach(path -> actions.add(PathAction.install(resolveStagingPath(path), path)));
            var manifests = host.predicted().manifests().orElseThrow();
            var mover = new StaticPodManifestMover(context, manifests, Duration.ZERO);
            manifests
                    .groupByComponent()
                    .forEach((pod, file) -> addFileWrite(mover.movedManifestPath(pod), file.text()));
            return actions.toList();
        }

        private void addFileUpload(NewControlPlaneHost.FileCopy file, String staged) {
            var local = context.files().read(file.source()).orElseThrow();
            actions.ensureDirectory(RunDirectories.getParentPath(staged));
            actions.add(new TransferAction.SendFile(
                    file.source(), staged, local.size(), local.sha256(), file.attributes()));
        }

        private void issueCredentialsWithKubeadm(Stream<String> files, String... phase) {
            var argv = Stream.concat(Stream.of("kubeadm", "init", "phase"), Stream.of(phase))
                    .toList();
            var undo = Stream.concat(Stream.of("rm", "-f"), files.map(this::resolveStagingPath))
                    .toList();
            actions.add(new RunCommandAction(
                    argv, Optional.empty(), context.timeoutOrDefault(ISSUE_TIMEOUT), new ReversibleSideEffect(undo)));
        }

        private void addFileWrite(String path, String text) {
            actions.ensureDirectory(RunDirectories.getParentPath(path));
            actions.createFile(path, text, PathAttributes.PRIVATE_FILE);
        }

        /**
         * Returns a staging path on the same file system as the destination. Files under kubeadm's directory keep their
         * relative paths.
         */
        private String resolveStagingPath(String path) {
            var directory = RunDirectories.getParentPath(path);
            return List.of(KubeadmFiles.DIRECTORY, KubeadmFiles.PKI, KubeadmFiles.PKI + "/etcd")
                            .contains(directory)
                    ? runDirectory + path.substring(KubeadmFiles.DIRECTORY.length())
                    : directory + "/.runbook-" + context.run().id() + "/" + RunDirectories.getFileName(path);
        }

        /**
         * Renders the kubeadm configuration. It omits controlPlaneEndpoint so that every kubeconfig points to the
         * host's own API server, because the endpoint may not route to this host yet. The version and CRI socket appear
         * in no certificate, but without them kubeadm would query the internet and the container runtime.
         */
        private String renderKubeadmConfig() {
            var certificates = host.certificates();
            return """
                apiVersion: kubeadm.k8s.io/%1$s
                kind: InitConfiguration
                localAPIEndpoint: {advertiseAddress: "%2$s", bindPort: %3$d}
                nodeRegistration: {name: "%4$s", criSocket: "unix:///run/containerd/containerd.sock"%10$s}
                ---
                apiVersion: kubeadm.k8s.io/%1$s
                kind: ClusterConfiguration
                kubernetesVersion: v1.%5$d.0
                certificatesDir: %6$s/pki
                networking: {serviceSubnet: "%7$s"}
                apiServer: {certSANs: %8$s}
                etcd: {local: {serverCertSANs: %9$s}}
                """.formatted(
                            certificates.minor() >= 31 ? "v1beta4" : certificates.minor() >= 22 ? "v1beta3" : "v1beta2",
                            host.address(),
                            certificates.port(),
                            host.name(),
                            certificates.minor(),
                            runDirectory,
                            certificates.serviceSubnet(),
                            formatYamlList(certificates.apiNames()),
                            formatYamlList(certificates.etcdNames()),
                            host.tainted() ? "" : ", taints: []");
        }

        private static String formatYamlList(List<String> names) {
            return names.stream().map(name -> '"' + name + '"').collect(Collectors.joining(", ", "[", "]"));
        }
    }
}
