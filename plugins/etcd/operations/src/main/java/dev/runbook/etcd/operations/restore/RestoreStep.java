package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneParameter;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restores a snapshot next to each etcd member's old data, while the old cluster may still be running. */
public final class RestoreStep extends ControlPlaneStep<RestoreStep.Parameters> {
    public record Parameters(
            @Doc("Path to the snapshot file on the controller.")
            Path snapshot,

            @Doc(
                    "Absolute path of a new data directory on each host, which must be empty or absent. A later `patch-manifest` step must point the member to this directory. By default, the restored data takes the path of the current data.")
            Optional<String> dataDir,

            @Doc("Amount by which to bump the revision so that no client misses an event: auto, none or a number."
                    + " Requires etcd 3.4.27, 3.5.10 or later. On earlier versions, auto does not bump the"
                    + " revision.")
            @Default("auto")
            String bump,

            @Doc("Accept a copy of member/snap/db, which has no SHA-256 checksum.") @Default("false")
            boolean skipHashCheck,

            @Doc("Accept a snapshot from a different major or minor etcd version than the members run.")
            @Default("false")
            boolean allowOtherVersion,

            @Doc("Upload a snapshot of 16 MB or more to only one host, which opens a port from which the other"
                    + " hosts download it over TLS. Hosts that cannot reach this port receive the snapshot from"
                    + " the controller. If the snapshot is an unencrypted backup in S3, each host downloads it"
                    + " directly when possible.")
            @Default("true")
            boolean share,

            @Doc("The etcd version that will run on the restored data. Set this if a stage-etcd or stage-manifests"
                    + " step prepared a version other than the current one. The snapshot is then restored with the"
                    + " restore tool of this version.")
            Optional<String> version,

            @Doc("The image of the staged etcd version, as specified in the staging step. Applies only to static pods.")
            Optional<String> image) {
        public Parameters {
            RevisionBump.parse(bump);
            dataDir = dataDir.map(path -> PathResolution.normalizeAbsolutePath("data_dir", path));
            version = version.filter(text -> !text.isEmpty());
            version.ifPresent(text -> TargetEtcdVersion.of(text, image));
        }
    }

    public RestoreStep() {
        super(
                "restore",
                Parameters.class,
                "Sends the snapshot to every member and restores it next to the live data, with a new cluster token."
                        + " For a member that runs under systemd, also installs a drop-in file that a later `stop-etcd`"
                        + " step needs to keep the member from restarting. While an API server answers a read, one"
                        + " host then tests the data with a trial API server, unless `version` is set.",
                StepExecutionRole.MUST_RUN,
                StepExecutionRole.PREPARATION_ONLY,
                ControlPlaneRoles.RESTORES_DATA);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration(
                        "initial_cluster", ValueType.STRING, "All members, in the format of --initial-cluster."),
                new StepOutputDeclaration("token", ValueType.STRING, "The new cluster token."),
                new StepOutputDeclaration(
                        "cluster_id", ValueType.STRING, "ID of the restored cluster, in hexadecimal."),
                new StepOutputDeclaration(
                        "member_id", ValueType.STRING, "ID of the restored member on this host, in hexadecimal."),
                new StepOutputDeclaration("revision", ValueType.INT, "Revision at which the restored members start."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(Precondition.requireFalse(HostStateFlag.COMMITTED))
                .withStateFlagsToSet(ControlPlaneFlag.NEW_DATA)
                .withLintableParameters(
                        parameters.field("data_dir").text().isPresent()
                                ? List.of(new ControlPlaneParameter.RestoreTargetParameter(List.of("data_dir")))
                                : List.of());
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        var requests = new ArrayList<>(listFactRequests(parameters));
        requests.add(new RevisionBump.Request(parameters.snapshot()));
        if (parameters.dataDir().isEmpty()
                && KubeadmConfigUpdate.findCustomDataDirectory(host).isPresent()) {
            requests.add(new RestoreTargets.ConfigurationRequest(parameters.snapshot()));
        }
        requests.add(new ClusterFactRequest.OmittedMembersRequest());
        requests.addAll(TrialPlanner.listFactRequests(host, RestoreTrial.WORK_DIRECTORY));
        return requests;
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        if (parameters.dataDir().isEmpty()) {
            return List.of();
        }
        var path = parameters.dataDir().get();
        return List.of(
                new RestoreTargets.Request(path, parameters.snapshot()),
                new FactRequest.PathRequest(path + "/member", false));
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return SnapshotFileChecks.checkSnapshot(snapshots, parameters.snapshot());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return context.planWithSnapshot(
                parameters.snapshot(), snapshot -> new RestorePlanner(parameters, context, snapshot).plan());
    }
}
