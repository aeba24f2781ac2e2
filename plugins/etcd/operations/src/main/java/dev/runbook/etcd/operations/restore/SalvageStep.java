package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Creates a snapshot from member data on disk, after a loss of quorum or from copies of data directories. */
public final class SalvageStep extends ControlPlaneStep<SalvageStep.Parameters> {

    /** Matches a host, a data directory and an optional WAL directory. */
    private static final Pattern DATA_LOCATION = Pattern.compile("^([^:/]+):(/.+?)(?::(/.+))?$");

    public record Parameters(
            @Doc("Path of the snapshot file to write on the controller. By default, the file is written to the"
                    + " directory in which the controller stores the run's journal.")
            Optional<String> to,

            @Doc("Locations of copies of member data, such as a mounted volume snapshot, in the form"
                    + " host:/directory. Each directory must contain member/. If the write-ahead log is in a"
                    + " separate directory, use host:/directory:/wal-directory.")
            List<String> data,

            @Doc("Consider only the copies in `data`, and ignore the data that the members currently use. Unless"
                    + " `survivor` is set, a majority of the copies must be usable.")
            @Default("false")
            boolean copiesOnly,

            @Doc("The source of the data to recover, as a host name or host:/directory. By default, the data with"
                    + " the most up-to-date log is used.")
            Optional<String> survivor,

            @Doc("Directory on the host in which the run creates its temporary directory.") @Default("/var/lib")
            String workDir,

            @Doc("Copy only the database, without starting etcd to replay the write-ahead log. Entries that exist"
                    + " only in the log are lost.")
            @Default("false")
            boolean databaseOnly) {
        public Parameters {
            to = to.filter(Predicate.not(String::isBlank));
            survivor = survivor.filter(Predicate.not(String::isBlank));
            TemporaryMemberResources.checkDirectory(workDir);
            data = List.copyOf(data);
            for (var location : data) {
                if (!DATA_LOCATION.matcher(location).matches()) {
                    throw new IllegalArgumentException("`data` must have the form host:/directory, not " + location);
                }
            }
        }

        boolean namesCopyOn(String host) {
            return data.stream().anyMatch(location -> location.startsWith(host + ":"));
        }

        boolean isCopy(String host, String directory) {
            return data.stream().anyMatch(location -> (location + ":").startsWith(host + ":" + directory + ":"));
        }
    }

    public SalvageStep() {
        super(
                "salvage",
                Parameters.class,
                "Creates a snapshot from member data on disk, for example after a loss of quorum. Copies the data of"
                        + " the member with the most up-to-date log, replays the entire log on the copy with an"
                        + " isolated etcd, and saves the resulting snapshot on the controller. A snapshot that is only the"
                        + " input of a restore (`from`) stays on its host. The original member data is not modified.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("path", ValueType.STRING, "Path of the snapshot on the controller."),
                new StepOutputDeclaration("host", ValueType.STRING, "The host whose data was used for the snapshot."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    /** Tolerates unreachable hosts, because etcd data can be recovered only from reachable hosts anyway. */
    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return SnapshotFileChecks.checkSnapshotTarget(files, parameters.to());
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return parameters.data().stream()
                .flatMap(location -> DATA_LOCATION.matcher(location).results())
                .<FactRequest>map(parts -> new ClusterFactRequest.MemberDataRequest(
                        parts.group(1), new MemberDataLocation(parts.group(2), Optional.ofNullable(parts.group(3)))))
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var survivors = RankedDataDirectories.rankDataDirectories(parameters, context);
        var problems = new SalvageChecks(parameters, context, survivors).findProblems();
        return problems.isEmpty()
                ? new SalvagePlanner(parameters, context, survivors).plan()
                : new StepPlan.PlanningFailure(problems);
    }
}
