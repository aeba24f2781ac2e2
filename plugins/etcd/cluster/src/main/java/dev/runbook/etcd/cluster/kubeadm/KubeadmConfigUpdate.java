package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.MemberDataRestore;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Appends a step to a plan that records the run's changes in kubeadm's ClusterConfiguration. kubeadm generates
 * manifests and certificates from that configuration, so its next upgrade or join would otherwise undo the changes.
 *
 * <p>The step is derived from the plan, so custom runbooks get it too. It comes last because only then are the changes
 * verified and the cluster writable. The ConfigMap is read only if the plan changes a setting. A change that cannot be
 * recorded becomes a warning, which is repeated at the end of the run.
 */
public final class KubeadmConfigUpdate {
    /** The type of the added step. It is not in the catalog, because runbooks cannot use it. */
    public static final String STEP_TYPE = "update-kubeadm-config";

    private static final String CONFIG_MAP = "kube-system/kubeadm-config";
    private static final String EDIT = "`kubectl -n kube-system edit configmap kubeadm-config`";
    private static final Duration READ_DEADLINE = Duration.ofSeconds(30);

    private final Plan plan;
    private final NodeSet nodes;
    private final List<PlannedStep> steps;
    private final List<Problem> warnings;

    private KubeadmConfigUpdate(Plan plan, NodeSet nodes) {
        this.plan = plan;
        this.nodes = nodes;
        this.steps = new ArrayList<>(plan.steps());
        this.warnings = new ArrayList<>(plan.warnings());
    }

    /**
     * Returns the plan with an added step that updates the kubeadm-config ConfigMap, or with warnings about changes
     * that cannot be recorded. The plan is unchanged if kubeadm does not manage the cluster.
     *
     * @param sans the names that the run adds to the API servers' certificates
     */
    public static Plan addUpdateStepToPlan(Plan plan, List<String> sans, NodeSet nodes) {
        var update = new KubeadmConfigUpdate(plan, nodes);
        update.planConfigMapUpdate(sans);
        return new Plan(plan.run(), plan.runbook(), update.steps, plan.facts(), update.warnings);
    }

    /** Returns the diff of this update without the change to a data directory, if the update makes that change. */
    public static StepPlan.FileDiff omitDataDirectory(StepPlan.FileDiff diff, String directory) {
        var setting = new KubeadmSetting.EtcdDataDirectory(directory);
        try {
            var before = ClusterConfigurationEditor.parse(diff.before());
            var after = ClusterConfigurationEditor.parse(diff.after());
            boolean makesChange = after.recordSetting(setting) && !after.isChanged();
            return makesChange && before.recordSetting(setting) && before.isChanged()
                    ? new StepPlan.FileDiff(diff.path(), before.toText(), diff.after())
                    : diff;
        } catch (MemberConfigException _) {
            return diff;
        }
    }

    /** Returns a host that reports a change to the kubeadm-config ConfigMap since planning, if there is one. */
    public static Optional<String> findHostThatDetectsConfigMapDrift(Plan plan, NodeSet nodes) {
        for (var step : plan.steps()) {
            for (var host : step.hosts().keySet()) {
                for (var action : step.actionsOn(host)) {
                    if (action instanceof MemberDataRestore) {
                        // The update starts from the ConfigMap in the snapshot.
                        return Optional.empty();
                    }
                    if (action instanceof ReplaceKubeadmConfigAction replace
                            && runQuery(nodes, host, new KubeadmConfigQuery(replace.server()))
                                    instanceof HostQueryResult.TextResult(var text)
                            && !text.equals(replace.before())) {
                        return Optional.of(host);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private void planConfigMapUpdate(List<String> sans) {
        ManifestChanges changes;
        try {
            changes = new ManifestChanges(plan);
        } catch (MemberConfigException e) {
            if (!findKubeadmHosts().isEmpty()) {
                warnAboutSettingsMissingFromConfigMap(
                        List.of("changes to the manifests"), "cannot parse a manifest: " + e.getMessage());
            }
            return;
        }
        var settings = new ArrayList<>(changes.sharedSettings());
        if (!sans.isEmpty()) {
            settings.add(new KubeadmSetting.ApiServerSans(sans));
        }
        boolean restores = plan.steps().stream()
                .flatMap(PlannedStep::streamForwardActions)
                .anyMatch(MemberDataRestore.class::isInstance);
        if (restores
                && settings.stream().noneMatch(KubeadmSetting.EtcdDataDirectory.class::isInstance)
                && changes.hostSpecificSettings().isEmpty()) {
            findDataDirectoryMissingFromSnapshot().ifPresent(settings::add);
        }
        // If a restore also reverts the container images, the kubeadm-config ConfigMap needs no update, because the
        // snapshot already contains the matching version.
        if ((settings.isEmpty() && changes.hostSpecificSettings().isEmpty()) || (restores && changes.changesImage())) {
            return;
        }
        var hosts = findKubeadmHosts();
        if (hosts.isEmpty()) {
            return;
        }
        warnAboutSettingsThatNeedPatches(changes.hostSpecificSettings());
        for (var setting : changes.sharedSettings()) {
            if (setting instanceof KubeadmSetting.EtcdDataDirectory(var path)) {
                warnings.add(NewControlPlaneFacts.createFollowUpNote(
                        "your own kubeadm configuration file, if you keep one, still names the old data directory",
                        "set etcd.local.dataDir to " + path + " in that file before you pass it to kubeadm"));
            }
        }
        if (restores) {
            recordSettingsInRestoredConfigMap(settings, hosts);
        } else if (!settings.isEmpty()) {
            recordSettingsInConfigMap(settings, hosts);
        }
    }

    /** Returns the host path of the data volume in kubeadm's etcd manifest, unless it is kubeadm's default. */
    public static Optional<String> findCustomDataDirectory(HostFacts host) {
        var manifest = host.manifest(ControlPlaneComponent.ETCD);
        if (manifest.isEmpty()) {
            return Optional.empty();
        }
        try {
            var volumes = StaticPodManifest.parse(manifest.get().text()).hostPaths();
            return Optional.ofNullable(volumes.get("etcd-data")).filter(path -> !path.equals("/var/lib/etcd"));
        } catch (MemberConfigException e) {
            // The steps that need the manifest report this problem.
            return Optional.empty();
        }
    }

    /**
     * Returns the members' common data directory if the snapshot is from before the move to that directory. With the
     * former path, {@code kubeadm upgrade} would start etcd without its data.
     */
    private Optional<KubeadmSetting> findDataDirectoryMissingFromSnapshot() {
        var restored = plan.facts().find(KubeadmConfigRule.RestoredConfiguration.class);
        if (restored.isEmpty()) {
            return Optional.empty();
        }
        var directories = ClusterFacts.from(plan.facts()).hosts().values().stream()
                .filter(host -> host.member().isPresent())
                .map(KubeadmConfigUpdate::findCustomDataDirectory)
                .distinct()
                .toList();
        if (directories.size() != 1 || directories.getFirst().isEmpty()) {
            return Optional.empty();
        }
        var setting =
                new KubeadmSetting.EtcdDataDirectory(directories.getFirst().orElseThrow());
        try {
            var configuration = ClusterConfigurationEditor.parse(restored.get().text());
            return configuration.recordSetting(setting) && configuration.isChanged()
                    ? Optional.of(setting)
                    : Optional.empty();
        } catch (MemberConfigException e) {
            // The attempt to record the setting turns this problem into a warning.
            return Optional.of(setting);
        }
    }

    private List<HostFacts> findKubeadmHosts() {
        return ClusterFacts.from(plan.facts()).hosts().values().stream()
                .filter(host -> host.manifest(ControlPlaneComponent.API_SERVER).isPresent())
                .filter(host -> !(runQuery(nodes, host.host(), new HostQuery.FileStatQuery(KubeadmFiles.ADMIN))
                        instanceof HostQueryResult.NotFoundResult))
                .toList();
    }

    /**
     * Plans the update of the kubeadm-config ConfigMap on the first host that can read it and still runs an API server
     * after the run.
     */
    private void recordSettingsInConfigMap(List<KubeadmSetting> settings, List<HostFacts> hosts) {
        var reason = "no API server will be running at the end of the run";
        for (var host : hosts) {
            var address = ApiServerAddress.of(host);
            if (address.isEmpty()
                    || ManifestChanges.findFinalManifestText(
                                    host, plan.predictFinalState(host.host()), ControlPlaneComponent.API_SERVER)
                            .isEmpty()) {
                continue;
            }
            var server = address.get().url();
            var response = runQuery(nodes, host.host(), new KubeadmConfigQuery(server));
            if (response instanceof HostQueryResult.QueryFailure(var detail)) {
                reason = "cannot read the kubeadm-config ConfigMap on " + host.host() + ": " + detail;
                continue;
            }
            if (response instanceof HostQueryResult.TextResult(var text)) {
                addConfigMapUpdateStep(host.host(), server, text, settings);
            }
            return;
        }
        warnAboutSettingsMissingFromConfigMap(describeSettings(settings), reason);
    }

    /** Plans the update from the ConfigMap in the snapshot, which also works while the API is unavailable. */
    private void recordSettingsInRestoredConfigMap(List<KubeadmSetting> settings, List<HostFacts> hosts) {
        var restored = plan.facts().find(KubeadmConfigRule.RestoredConfiguration.class);
        if (restored.isEmpty()) {
            warnAboutSettingsMissingFromConfigMap(
                    describeSettings(settings), "the restore replaces the ConfigMap with the version in the snapshot");
            return;
        }
        var kubectl = new HostQuery.BinaryLookupQuery("kubectl", List.of("version", "--client"));
        for (var host : hosts) {
            var address = ApiServerAddress.of(host);
            if (address.isPresent() && runQuery(nodes, host.host(), kubectl) instanceof HostQueryResult.ToolInfo) {
                addConfigMapUpdateStep(
                        host.host(), address.get().url(), restored.get().text(), settings);
                return;
            }
        }
        warnAboutSettingsMissingFromConfigMap(describeSettings(settings), "kubectl is not installed");
    }

    private void addConfigMapUpdateStep(String host, String server, String before, List<KubeadmSetting> settings) {
        ClusterConfigurationEditor configuration;
        try {
            configuration = ClusterConfigurationEditor.parse(before);
        } catch (MemberConfigException e) {
            warnAboutSettingsMissingFromConfigMap(describeSettings(settings), String.valueOf(e.getMessage()));
            return;
        }
        var unsupported = new ArrayList<String>();
        for (var setting : settings) {
            if (!configuration.recordSetting(setting)) {
                unsupported.add(setting.describe());
            } else if (setting instanceof KubeadmSetting.EtcdImage(var image) && configuration.managesEtcd()) {
                warnings.add(describeEtcdImage(configuration, image));
            }
        }
        warnAboutSettingsThatNeedPatches(unsupported);
        if (!configuration.isChanged()) {
            return;
        }
        var after = configuration.toText();
        var hostPlan = new HostPlan(
                List.of(new ReplaceKubeadmConfigAction(server, before, after)),
                List.of(),
                List.of(new StepPlan.FileDiff(CONFIG_MAP + "/ClusterConfiguration.yaml", before, after)));
        // If etcd had an alarm before the run, a failure of this step does not trigger a rollback, because the old
        // settings would raise the alarm again.
        boolean rollsBack = !ClusterFacts.from(plan.facts()).hasAlarms();
        steps.add(new PlannedStep(
                steps.isEmpty() ? 0 : steps.getLast().index() + 1,
                "Record the changes in kubeadm-config",
                STEP_TYPE,
                Set.of(),
                new LinkedHashMap<>(Map.of(host, hostPlan)),
                false,
                rollsBack));
    }

    /** Says what kubeadm will do with the etcd image that the run has installed. */
    private static Problem describeEtcdImage(ClusterConfigurationEditor configuration, String image) {
        var pin = configuration.findEtcdImagePin();
        if (pin.isPresent()) {
            return NewControlPlaneFacts.createFollowUpNote(
                    CONFIG_MAP + " pins etcd to " + image + ", and `kubeadm upgrade` will keep this image"
                            + pin.get()
                                    .describeLimit()
                                    .map(limit -> ". But " + limit)
                                    .orElse(""),
                    "to let kubeadm choose the etcd version again, remove etcd.local.imageTag with " + EDIT);
        }
        var omitted = configuration.createPin(image.substring(image.lastIndexOf("/etcd:") + "/etcd:".length()));
        var summary = CONFIG_MAP + " does not pin etcd to " + image;
        return omitted.isCoveredByDefaultImage() && !omitted.failsWithin(0)
                ? NewControlPlaneFacts.createFollowUpNote(
                        summary
                                + ". `kubeadm join` uses kubeadm's own image, and `kubeadm upgrade` installs it if it is newer",
                        "to keep this image, set etcd.local.imageTag with " + EDIT
                                + omitted.describeLimit()
                                        .map(limit -> ". But " + limit)
                                        .orElse(""))
                : NewControlPlaneFacts.createFollowUpWarning(
                        summary + ", because " + omitted.describeLimit().orElseThrow(),
                        "add members with "
                                + SuggestedCommand.apply("add-member").inBackticks()
                                + " instead of `kubeadm join`, which would use kubeadm's own image");
    }

    private void warnAboutSettingsMissingFromConfigMap(List<String> settings, String reason) {
        if (!settings.isEmpty()) {
            warnings.add(NewControlPlaneFacts.createFollowUpWarning(
                    "these changes will not be recorded in " + CONFIG_MAP + ": " + String.join(", ", settings) + " ("
                            + reason + ")",
                    "after the run, add the changes to the ConfigMap with " + EDIT
                            + "; otherwise `kubeadm upgrade` will undo them"));
        }
    }

    private void warnAboutSettingsThatNeedPatches(List<String> settings) {
        if (!settings.isEmpty()) {
            warnings.add(NewControlPlaneFacts.createFollowUpWarning(
                    CONFIG_MAP + " cannot record these settings, because they are specific to one host or image: "
                            + String.join(", ", settings),
                    "`kubeadm upgrade` will undo these settings unless you pass them with --patches"));
        }
    }

    private static List<String> describeSettings(List<KubeadmSetting> settings) {
        return settings.stream().map(KubeadmSetting::describe).toList();
    }

    private static HostQueryResult runQuery(NodeSet nodes, String host, HostQuery query) {
        try {
            return nodes.node(host).query(List.of(query), READ_DEADLINE).getFirst();
        } catch (NodeUnreachableException e) {
            return new HostQueryResult.QueryFailure(e.formatMessageWithoutHost(host));
        }
    }
}
