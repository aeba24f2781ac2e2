package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.ExtractionOptions;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.ExpectedPath;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.action.UnitImpact;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.Checksum;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.components.KubeconfigServerQuery;
import dev.runbook.etcd.cluster.components.MoveHoldFile;
import dev.runbook.etcd.cluster.components.ServiceHold;
import dev.runbook.etcd.cluster.containers.ContainerLogQuery;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.ContainerStoppedProbe;
import dev.runbook.etcd.cluster.containers.KillLeaderlessMember;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.containers.TerminateContainers;
import dev.runbook.etcd.cluster.containers.TerminateContainers.TerminationTimeout;
import dev.runbook.etcd.cluster.datadir.MoveMemberData;
import dev.runbook.etcd.cluster.etcdctl.CheckWriteLatency;
import dev.runbook.etcd.cluster.etcdctl.DisarmNoSpaceAlarm;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import dev.runbook.etcd.cluster.etcdctl.PutAndDeleteKeys;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigQuery;
import dev.runbook.etcd.cluster.kubeadm.ReplaceKubeadmConfigAction;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.probes.MetricThresholdProbe;
import dev.runbook.etcd.cluster.wal.OpenWalFilesQuery;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.operations.members.AddLearner;
import dev.runbook.etcd.operations.members.PromoteLearner;
import dev.runbook.etcd.operations.members.RemoveAddedMember;
import dev.runbook.etcd.operations.members.RemoveMember;
import dev.runbook.etcd.operations.restore.AttemptForTrial;
import dev.runbook.etcd.operations.restore.AwaitTemporaryMembers;
import dev.runbook.etcd.operations.restore.CheckTrialHost;
import dev.runbook.etcd.operations.restore.CopyDatabase;
import dev.runbook.etcd.operations.restore.CopyMemberData;
import dev.runbook.etcd.operations.restore.CreateTemporaryDirectory;
import dev.runbook.etcd.operations.restore.DisableAuthentication;
import dev.runbook.etcd.operations.restore.ExamineTemporaryMember;
import dev.runbook.etcd.operations.restore.RecordSnapshotOnHost;
import dev.runbook.etcd.operations.restore.RemoteTemporaryDirectory;
import dev.runbook.etcd.operations.restore.RemoveRestoredData;
import dev.runbook.etcd.operations.restore.RemoveTemporaryDirectory;
import dev.runbook.etcd.operations.restore.ReplaceLog;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import dev.runbook.etcd.operations.restore.SaveTemporaryMemberData;
import dev.runbook.etcd.operations.restore.StartTemporaryMember;
import dev.runbook.etcd.operations.restore.StartTrialApiServer;
import dev.runbook.etcd.operations.restore.VerifyReplayAction;
import dev.runbook.etcd.operations.restore.VerifyTrialApiServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Provides an example of every action, probe and query type that no capability's own {@link ScriptContract} covers. */
public final class ScriptExamples {
    private static final RequestedFileAttributes PRIVATE =
            new RequestedFileAttributes(Optional.of("0600"), Optional.of(0), Optional.empty());
    private static final SecretText TOKEN = new SecretText(List.of(new SecretText.SecretTextPart("token", true)));
    public static final Duration MINUTE = Duration.ofMinutes(1);
    private static final PathAttributes FILE = PathAttributes.PRIVATE_FILE;
    private static final EtcdConnectionConfig ACCESS = new EtcdConnectionConfig(
            "127.0.0.1",
            2379,
            Optional.of(new EtcdConnectionConfig.TlsFiles(
                    Optional.of("/etc/kubernetes/pki/etcd/ca.crt"),
                    Optional.of(new EtcdConnectionConfig.ClientCertificate(
                            "/etc/kubernetes/pki/etcd/server.crt", "/etc/kubernetes/pki/etcd/server.key")))));
    public static final EtcdTool.EtcdBinary IMAGE =
            new EtcdTool.ContainerdImageBinary("etcdutl", "registry.k8s.io/etcd:3.5.16-0");
    private static final EtcdTool.EtcdBinary BY_PODMAN =
            new EtcdTool.DockerImageBinary("etcdutl", "registry.k8s.io/etcd:3.5.16-0", "podman");
    public static final EtcdTool.EtcdBinary HOST = new EtcdTool.HostBinary("etcdctl", "/usr/bin/etcdctl");
    private static final RestoredMemberSpec MEMBER = new RestoredMemberSpec(
            "cp1",
            List.of("https://10.0.0.1:2380"),
            "cp1=https://10.0.0.1:2380,cp2=https://10.0.0.2:2380",
            "runbook-20260101",
            OptionalLong.of(1_000_000),
            "8211f1d0f64f3269",
            "cdf818194e3a8c32",
            1_000_100,
            OptionalLong.empty(),
            Optional.empty());

    private static final BackupTarget TARGET =
            new BackupTarget("s3://bucket/prod", "prod-20260101T000000Z-r1", "cp1", List.of(), Optional.empty());
    private static final MemberDataFiles MEMBER_FILES = new MemberDataFiles(
            "/var/lib/etcd", "/var/wal", "0000000000000000-0000000000000000.wal", 4096, "0a00ff", 8192);
    private static final RemoteTemporaryDirectory SCRATCH = new RemoteTemporaryDirectory("/var/lib", "r1");

    private ScriptExamples() {}

    private record Append(SecretText text) implements TextEdit {
        @Override
        public String describe() {
            return "append";
        }

        @Override
        public String apply(String content, String revealed) {
            return content + revealed;
        }
    }

    static List<Action> actions() {
        return List.of(
                new FileAction.CreateDirectory("/var/lib/runbook/runs/r1/kept", PathAttributes.PRIVATE_DIRECTORY),
                new FileAction.RemoveEmptyDirectory("/var/lib/runbook/runs/r1/kept"),
                new FileAction.MovePath("/var/lib/etcd", "/var/lib/etcd.old"),
                PathAction.write("/etc/a file", SecretText.of("it's\ntwo lines\n"))
                        .expecting(WriteOptions.MISSING),
                PathAction.write("/etc/conf", SecretText.of("new\n"))
                        .expecting("0".repeat(64))
                        .retainingOriginalAt("/var/kept/conf"),
                PathAction.install("/etc/.run/conf", "/etc/conf"),
                new FileAction.ExtractDirectory("/var/files.tar", "/etc/etcd"),
                new FileAction.ExtractFiles("/var/files.tar", List.of("/etc/a b", "/etc/c"), "/etc/.run/files"),
                new TransferAction.SendFile(Path.of("/tmp/snap.db"), "/var/snap.db", 20_512, "1".repeat(64), FILE),
                new FileAction.RemoveUploadedFile("/var/lib/etcd.runbook-r1/snapshot.db"),
                new TransferAction.FetchFile("/var/snap.db", Path.of("/tmp/snap.db"), MINUTE),
                restoreAction(HOST, Optional.of("/var/lib/etcd-wal")),
                restoreAction(IMAGE, Optional.empty()),
                restoreAction(BY_PODMAN, Optional.empty()),
                new RemoveRestoredData("/var/lib/etcd.runbook-r1/new", Optional.of("/var/wal.runbook-r1/new")),
                MoveMemberData.install("/var/lib/etcd.runbook-r1/new/member", "/var/lib/etcd/member", Optional.empty()),
                ServiceHold.declare(
                                new ServiceHold.HeldUnit("etcd.service", "/etc/held", "a\n", "/etc/hold.conf", "b\n"),
                                Optional.of("/var/lib/etcd/member"))
                        .streamEffects(Effect.HoldsService.class)
                        .findFirst()
                        .orElseThrow()
                        .stop(),
                new MoveHoldFile("/etc/hold.conf", "/etc/runbook-r1/removed.conf"),
                new SaveSnapshot(HOST, ACCESS, "/var/snap.db", MINUTE, Optional.empty()),
                new SaveSnapshot(IMAGE, ACCESS, "/var/snap.db", MINUTE, Optional.empty()),
                new PutAndDeleteKeys(IMAGE, ACCESS, Map.of("/a", "{\"b\": 1}"), List.of("/c")),
                new ReplaceKubeadmConfigAction("https://10.0.0.1:6443", "a: 1\n", "a: \"2\"\n"),
                new RebootHost("cp1", List.of("systemctl", "reboot"), MINUTE),
                new AddLearner(clusterAccess(HOST), "etcd4", List.of("https://10.0.0.4:2380")),
                new PromoteLearner(clusterAccess(IMAGE), "etcd4", List.of("https://10.0.0.4:2380"), MINUTE),
                new RemoveAddedMember(clusterAccess(HOST), "etcd4", List.of("https://10.0.0.4:2380")),
                new RemoveMember(clusterAccess(HOST), "8211f1d0f64f3269", "etcd2"),
                new MoveLeader(clusterAccess(HOST), "8211f1d0f64f3269", "cdf818194e3a8c32"),
                new DisarmNoSpaceAlarm(clusterAccess(HOST)),
                new CheckWriteLatency(clusterAccess(HOST), Duration.ofSeconds(1)),
                new CreateTemporaryDirectory(SCRATCH, 1L << 30, 1L << 30, Optional.of(Instant.EPOCH)),
                new RestoreSnapshot(
                        new EtcdTool.ResourceLimitedBinary(IMAGE, 1L << 30),
                        SCRATCH.path() + "/snapshot.db",
                        SCRATCH.path() + "/drill1",
                        Optional.empty(),
                        MEMBER,
                        PathAttributes.PRIVATE_DIRECTORY,
                        false,
                        MINUTE,
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.empty()),
                new CopyMemberData(SCRATCH, "salvage", MEMBER_FILES, MINUTE),
                new CopyDatabase(SCRATCH, SCRATCH.path() + "/database.db", MEMBER_FILES, MINUTE),
                startMemberAction(new EtcdTool.HostBinary("etcd", "/usr/bin/etcd"), Optional.empty(), true),
                startMemberAction(
                        new EtcdTool.ContainerdImageBinary("etcd", "registry.k8s.io/etcd:3.5.16-0"),
                        Optional.of(new EtcdTool.ContainerdImageBinary("etcdctl", "registry.k8s.io/etcd:3.5.16-0")),
                        false),
                new AwaitTemporaryMembers(SCRATCH, List.of("drill1", "drill2"), MINUTE),
                new AttemptForTrial(SCRATCH, new AwaitTemporaryMembers(SCRATCH, List.of("trial"), MINUTE)),
                new ExamineTemporaryMember(
                        SCRATCH,
                        "salvage",
                        20000,
                        Path.of("/tmp/examination.json"),
                        Optional.empty(),
                        true,
                        true,
                        MINUTE),
                new CheckTrialHost(SCRATCH, 1L << 30, 1L << 30, List.of("https://10.0.0.1:6443"), Optional.empty()),
                new StartTrialApiServer(
                        SCRATCH,
                        new EtcdTool.ContainerdImageBinary("kube-apiserver", "registry.k8s.io/kube-apiserver:v1.34.3"),
                        List.of("--encryption-provider-config=/etc/kms/config.yaml"),
                        Map.of("/etc/kms", "/opt/kms"),
                        1L << 30,
                        MINUTE),
                new VerifyTrialApiServer(
                        SCRATCH,
                        "/snapshot.db",
                        "0".repeat(64),
                        "/registry/",
                        MINUTE,
                        false,
                        Optional.empty(),
                        Optional.empty()),
                new SaveTemporaryMemberData(
                        SCRATCH,
                        "salvage",
                        SCRATCH.path() + "/snapshot.db",
                        MINUTE,
                        new SaveTemporaryMemberData.Fallback(List.of("cp2"), List.of("Salvage the database."))),
                new RemoveTemporaryDirectory(SCRATCH),
                new ReplaceLog(SCRATCH, "replay", SCRATCH.path() + "/replay.wal"),
                new RecordSnapshotOnHost(
                        SCRATCH,
                        "/var/lib/runbook-r1/snapshot.db",
                        Path.of("/tmp/s.db"),
                        "cp1",
                        Optional.empty(),
                        MINUTE),
                new VerifyReplayAction(Path.of("/tmp/point.db"), 42, 7, MINUTE, Optional.empty()),
                new VerifyLogUnchangedAction("/var/lib/etcd/member/wal", "0.wal", 2, 42),
                new DisableAuthentication(SCRATCH, SCRATCH.path() + "/snapshot.db", 4242),
                new StreamSnapshot(ACCESS, Optional.empty(), Path.of("/tmp/snap.db"), MINUTE, Optional.empty()),
                new BackUpSnapshot(
                        ACCESS, Optional.of("/d/member/snap/db"), TARGET, MINUTE, Optional.empty(), Optional.empty()),
                new BackUpFiles("kubeadm", List.of("/etc/kubernetes/pki"), List.of(), TARGET, MINUTE),
                new SystemdUnitAction.StartUnit("etcd.service"),
                new SystemdUnitAction.StopUnit("etcd.service"),
                new SystemdUnitAction.RestartUnit("kubelet.service"),
                new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD),
                new SystemdUnitAction.SetUnitState(
                        "haproxy.service",
                        SystemdUnitAction.DesiredState.RELOADED,
                        new UnitImpact(List.of(), List.of(), List.of("etcd.service", "docker.service")),
                        Duration.ofMinutes(2),
                        false),
                new SystemdUnitAction.RestoreUnitState(
                        "haproxy.service",
                        UnitActivation.START,
                        Duration.ofMinutes(2),
                        Optional.of(new SystemdUnitAction.RestoreUnitState.Baseline(3, false))),
                new StopContainers(
                        "kubelet.service",
                        List.of("kube-apiserver", "kube-scheduler"),
                        Duration.ofSeconds(5),
                        ActionExecutionPhase.FORWARD),
                new TerminateContainers(
                        "kubelet.service",
                        List.of(
                                new TerminationTimeout("kube-scheduler", Duration.ofSeconds(10)),
                                new TerminationTimeout("kube-apiserver", Duration.ofSeconds(40))),
                        Duration.ofSeconds(30),
                        ActionExecutionPhase.FORWARD),
                PathAction.remove("/etc/old.conf"),
                new PathAction("/etc/app.conf", new PathAction.Attributes(ExpectedPath.FILE_OR_DIRECTORY))
                        .withAttributes(PRIVATE),
                new FileAction.SetFileAttributes(
                        "/var/lib/etcd", PathAttributes.PRIVATE_DIRECTORY, Optional.of("/var/lib/etcd.old")),
                PathAction.write("/etc/key", TOKEN).withAttributes(PRIVATE),
                new ControllerEvaluatedAction.PrintMessage("done"),
                new RunCommandAction(
                                List.of("env"),
                                Optional.empty(),
                                MINUTE,
                                new RunCommandAction.CommandSideEffect.NoSideEffect())
                        .withOptions(CommandOptions.of(Map.of("TOKEN", TOKEN), List.of(0, 1))),
                new RunCommandAction(
                        List.of("kubectl", "get nodes"),
                        Optional.of("/root"),
                        MINUTE,
                        new CommandSideEffect.NoSideEffect()),
                new WaitForProbeAction(new ContainerStoppedProbe("etcd"), MINUTE, ActionExecutionPhase.FORWARD),
                new WaitForProbeAction(
                        new Probe.HttpsHealthProbe("10.0.0.1", 6443, "/readyz", Optional.empty()),
                        MINUTE,
                        ActionExecutionPhase.FORWARD),
                new WaitForProbeAction(
                        new MetricThresholdProbe(
                                new EtcdConnectionConfig("10.0.0.1", 2379, Optional.empty()),
                                Optional.empty(),
                                List.of(new MetricThresholdProbe.MetricThreshold("alarms == 0", true))),
                        MINUTE,
                        ActionExecutionPhase.FORWARD),
                new PathAction(
                        "/usr/local/bin",
                        new PathAction.Upload(
                                TransferAction.toPathInRunDirectory("r1", "upload-4"), "tool", 3, "ab".repeat(32))),
                PathAction.directory("/opt/releases/2"),
                PathAction.link("/opt/current", "releases/2"),
                new PathAction("/run/flag", new PathAction.Touch(Optional.empty())).withAttributes(PRIVATE),
                new PathAction("/run/flag", new PathAction.Times("preserve", "2024-12-31 23:59:00")).asUser("app"),
                new PathAction("/etc/b", new PathAction.HardLink("/etc/a", false)),
                new PathAction("/opt/current", new PathAction.LinkOwner()).withAttributes(PRIVATE),
                new PathAction("/srv", new PathAction.TreeAttributes())
                        .withAttributes(RequestedFileAttributes.parse(
                                Optional.of("go-w"), Optional.of("app"), Optional.empty())),
                new PathAction("/etc/b", new PathAction.Copy("/etc/a", "a", false, Optional.empty(), false))
                        .withAttributes(PRIVATE)
                        .keepingExisting(true),
                PathAction.edit("/etc/b", new Append(TOKEN)),
                PathAction.edit("/etc/b", new HostSideReplacement("renew", "old", "new")),
                new FileAction.RestorePath("/run/flag"),
                new FileAction.ArchiveRetainedPaths(List.of("1.1", "1.2", "2.1")),
                new TransferAction.RelayFile(
                        "ca", "/srv/key", TransferAction.toPathInRunDirectory("r1", "upload-23"), MINUTE),
                new TransferAction.DownloadUrl(
                        new CommandOptions.HttpRequest(
                                SecretText.of("https://example.com/a"), Map.of("Token", TOKEN), Optional.empty()),
                        TransferAction.toPathInRunDirectory("r1", "upload-24"),
                        new Checksum("sha256", "2".repeat(64)),
                        "/opt",
                        "a",
                        List.of("-q"),
                        Map.of(),
                        MINUTE),
                new PathAction(
                                "/opt",
                                new PathAction.Archive(
                                        "/opt/a",
                                        new ExtractionOptions(List.of(), List.of("*.md"), List.of("--strip=1")),
                                        Optional.empty(),
                                        "abc",
                                        MINUTE))
                        .withAttributes(PRIVATE),
                new KillLeaderlessMember(ACCESS));
    }

    public static EtcdctlConnection clusterAccess(EtcdTool.EtcdBinary etcdctl) {
        return new EtcdctlConnection(
                etcdctl, List.of(ACCESS, new EtcdConnectionConfig("10.0.0.2", 2379, ACCESS.tls())));
    }

    private static Action startMemberAction(
            EtcdTool.EtcdBinary etcd, Optional<EtcdTool.EtcdBinary> etcdctl, boolean alone) {
        return new StartTemporaryMember(
                SCRATCH,
                new EtcdTool.ResourceLimitedBinary(etcd, 1L << 30),
                etcdctl,
                "drill1",
                20_000,
                20_001,
                8L << 30,
                false,
                1L << 30,
                MINUTE,
                alone);
    }

    private static Action restoreAction(EtcdTool tool, Optional<String> walDir) {
        return new RestoreSnapshot(
                tool,
                "/var/snap.db",
                "/var/lib/etcd-new",
                walDir,
                MEMBER,
                PathAttributes.PRIVATE_DIRECTORY,
                false,
                MINUTE,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    static List<Probe> probes() {
        return List.of(
                new Probe.PathExistsProbe("/a"),
                new Probe.PathAbsentProbe("/a"),
                new Probe.FileUnlockedProbe("/var/lib/etcd/member/snap/db"),
                new ContainerRunningProbe("etcd"),
                new ContainerStoppedProbe("etcd"),
                new StartupRequirementsProbe(prerequisites()),
                new Probe.SystemdUnitActiveProbe("etcd.service"),
                new Probe.SystemdUnitInactiveProbe("etcd.service"),
                new Probe.SystemdUnitPropertyProbe("etcd.service", "ExecStart", "argv[]=/usr/bin/etcd --name=it's ;"),
                new Probe.ProcessLoadedFileProbe("kube-apiserver", "encryption-provider-config", "/etc/keys.yaml"),
                new Probe.ExecProbe(List.of("test", "-f", "/a b")));
    }

    private static List<StartupRequirement> prerequisites() {
        return List.of(
                new StartupRequirement.RequiredPath(
                        "etcd", StartupRequirement.RequiredFileType.FOLDER_OR_NOTHING, "/a b", Optional.of("etcd")),
                new StartupRequirement.RequiredImage("etcd", "registry.example/etcd:3.5", false));
    }

    static List<HostQuery> queries() {
        return List.of(
                new HostQuery.HostIdentityQuery(),
                new HostQuery.FileStatQuery("/a"),
                new HostQuery.TextFileQuery("/a", 1000),
                new HostQuery.DirectoryListingQuery("/a/"),
                new HostQuery.SystemdUnitsByBinaryQuery("etcd"),
                new HostQuery.CpuWaitTimeQuery("etcd"),
                new HostQuery.ServingCertificatesQuery(List.of("10.0.0.1:6443")),
                new KubeadmConfigQuery("https://10.0.0.1:6443"),
                new KubeconfigServerQuery("/etc/kubernetes/scheduler.conf"),
                new HostQuery.FreeSpaceQuery("/a"),
                new HostQuery.FileSystemQuery("/a"),
                new HostQuery.MountStateQuery("/a"),
                new HostQuery.UnitLogQuery("etcd.service"),
                new OpenWalFilesQuery(),
                new ContainerLogQuery("etcd"),
                new HostQuery.DirectorySizeQuery("/a"),
                new HostQuery.FileBlocksQuery("/a", 2, 3),
                new HostQuery.FileChecksumQuery("/a"),
                new HostQuery.RealPathQuery("/a"),
                new HostQuery.LinkTargetQuery("/a"),
                new HostQuery.SystemdUnitPropertiesQuery("etcd.service", List.of("ActiveState", "ExecStart")),
                new HostQuery.BinaryLookupQuery("etcdctl", List.of("version")),
                new StartupRequirementQuery(prerequisites().getFirst()),
                new StartupRequirementQuery(prerequisites().getLast()),
                new RunningContainersQuery());
    }
}
