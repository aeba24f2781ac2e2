package dev.runbook.etcd.backup.steps;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Backs up each host's certificates, keys and configuration, which a restore needs in addition to the snapshot. */
public final class BackupPkiStep extends ControlPlaneStep<BackupPkiStep.Parameters> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    public record Parameters(
            @Doc("Backup store for this cluster: a URL such as s3://bucket/prod, or an absolute directory path on"
                    + " the controller. The last path segment is the cluster name.")
            String to,

            @Doc(
                    "Full name of the backup, with its ID. The default consists of the cluster name, the time of the run, -rX in place of"
                            + " the revision, and a random ID. It is the same for every step of a run.")
            Optional<String> backupName,

            @Doc("The age public keys (age1...) of the recipients who can decrypt the files. At least one is"
                    + " required, because the files include private keys.")
            List<String> encryptTo,

            @Doc("Private SSH key on the controller that is used to sign the backup manifest.")
            Optional<Path> signWith,

            @Doc("How the host was installed. By default, this is detected from the host facts.")
            Optional<HostInstallationType> profile,

            @Doc("Absolute paths of additional files and directories to back up, such as the configuration of a KMS"
                    + " plugin. Each path must exist on the host.")
            List<String> include,

            @Doc("Required files that may be missing from the host because they are stored elsewhere, such as the"
                    + " key of an offline CA.")
            List<String> storedElsewhere) {
        public Parameters {
            BackupBaseName.validateStoreAndName(to, backupName);
            if (encryptTo.isEmpty()) {
                throw new IllegalArgumentException(
                        "encrypt_to must contain at least one age public key, because the files include private keys;"
                                + " generate a key with age-keygen");
            }
            BackupBaseName.checkRecipients(encryptTo);
            Stream.concat(include.stream(), storedElsewhere.stream())
                    .filter(path -> !path.startsWith("/"))
                    .findFirst()
                    .ifPresent(path -> {
                        throw new IllegalArgumentException(
                                "`include` and `stored_elsewhere` must contain absolute paths on the host, but got "
                                        + path);
                    });
        }
    }

    public BackupPkiStep() {
        super(
                "backup-pki",
                Parameters.class,
                "Writes an encrypted backup of each host's certificates, keys and configuration to a store. A"
                        + " replacement machine needs these files in addition to the snapshot. The step fails if a"
                        + " required file is missing.",
                StepExecutionRole.READ_ONLY,
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(new StepOutputDeclaration("backup_name", ValueType.STRING, "Name of the backup."));
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return files.checkReadable(parameters.signWith(), "correct the sign_with parameter of the " + name() + " step");
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        if (context.host().equals(BackupTarget.SNAPSHOT)) {
            return context.createPlanningFailure(
                    "reserved-host-name",
                    "the host name \"" + BackupTarget.SNAPSHOT
                            + "\" is reserved. Each host's part of a backup is named after the host, and this name is"
                            + " used for the snapshot",
                    "rename the host in the inventory, and set ansible_host to its address");
        }
        var profile = parameters.profile().or(() -> RequiredHostFiles.detectInstallationType(context.facts()));
        if (profile.isEmpty()) {
            return context.createPlanningFailure(
                    "unknown-profile",
                    "cannot determine which files to back up: the host has no kubeadm static pods and no systemd unit"
                            + " for etcd, K3s or RKE2",
                    "remove the host from the step's hosts, or set the `profile` parameter");
        }
        var files = new RequiredHostFiles(context.facts(), profile.get(), parameters.storedElsewhere());
        if (!files.problems().isEmpty()) {
            return new StepPlan.PlanningFailure(files.problems());
        }
        var needed = new ArrayList<>(files.requiredPaths());
        parameters.include().stream().filter(path -> !needed.contains(path)).forEach(needed::add);
        var stem = BackupBaseName.computeBaseName(context, parameters.to(), parameters.backupName());
        return StepPlan.PlannedActions.builder()
                .actions(List.of(new BackUpFiles(
                        profile.get().label(),
                        needed,
                        files.optionalPaths(),
                        new BackupTarget(
                                parameters.to().replaceFirst("/+$", ""),
                                stem,
                                context.host(),
                                parameters.encryptTo(),
                                parameters.signWith()),
                        context.timeoutOrDefault(DEFAULT_TIMEOUT))))
                .outputs(Map.of("backup_name", stem))
                .notes(List.of(profile.get().label() + ": " + String.join(" ", removeNestedPaths(needed))))
                .build();
    }

    private static List<String> removeNestedPaths(List<String> paths) {
        return paths.stream()
                .filter(path -> paths.stream().noneMatch(other -> path.startsWith(other + "/")))
                .toList();
    }

    /** Determines the files that a replacement machine needs, based on a host's installation type and facts. */
    private static final class RequiredHostFiles {
        private static final String KUBEADM_ETCD = "/etc/kubernetes/pki/etcd/";
        private static final Pattern PATH = Pattern.compile("(?<!\\S)/\\S+");

        private final HostFacts facts;
        private final Collection<String> storedElsewhere;
        private final SortedSet<String> required = new TreeSet<>();
        private final SortedSet<String> optional = new TreeSet<>();
        private final List<Problem> problems = new ArrayList<>();

        /** Collects the paths to back up on a host. Paths listed in {@code storedElsewhere} may be missing. */
        RequiredHostFiles(HostFacts facts, HostInstallationType profile, Collection<String> storedElsewhere) {
            this.facts = facts;
            this.storedElsewhere = storedElsewhere;
            profile.requiredPaths().forEach(this::addRequiredPath);
            optional.addAll(profile.optionalPaths());
            facts.units().values().forEach(this::addUnitFiles);
            facts.member().ifPresent(member -> {
                switch (member.source()) {
                    case MemberConfigSource.StaticPodSource _ ->
                        member.access()
                                .tls()
                                .flatMap(EtcdConnectionConfig.TlsFiles::caFile)
                                .filter((KUBEADM_ETCD + "ca.crt")::equals)
                                .ifPresent(_ -> Stream.of("ca.crt", "ca.key")
                                        .forEach(name -> addRequiredPath(KUBEADM_ETCD + name)));
                    case MemberConfigSource.SystemdUnitSource(var _, var environmentFiles, var configFile) -> {
                        optional.addAll(HostInstallationType.EXTERNAL.optionalPaths());
                        environmentFiles.stream().map(FileFacts::path).forEach(this::addRequiredPath);
                        configFile.map(FileFacts::path).ifPresent(this::addRequiredPath);
                        member.access().tls().ifPresent(this::addCertificates);
                    }
                }
            });
            facts.start().orElse(List.of()).forEach(found -> {
                if (found.requirement() instanceof StartupRequirement.RequiredPath path && path.isHostSpecificFile()) {
                    addRequiredPath(path.path());
                    found.unmetReason().ifPresent(reason -> reportMissingFile(path, reason));
                }
            });
        }

        /** Detects the installation type of a host from its facts. Returns empty if no type matches. */
        static Optional<HostInstallationType> detectInstallationType(HostFacts facts) {
            if (facts.units().containsKey("k3s.service")) {
                return Optional.of(HostInstallationType.K3S);
            }
            if (facts.units().containsKey("rke2-server.service")) {
                return Optional.of(HostInstallationType.RKE2);
            }
            if (facts.manifests()
                    .filter(directory -> !directory.manifests().isEmpty())
                    .isPresent()) {
                return Optional.of(HostInstallationType.KUBEADM);
            }
            return facts.member()
                    .filter(member -> member.source() instanceof MemberConfigSource.SystemdUnitSource)
                    .map(_ -> HostInstallationType.EXTERNAL);
        }

        private void addRequiredPath(String path) {
            (storedElsewhere.contains(path) ? optional : required).add(path);
        }

        private void reportMissingFile(StartupRequirement.RequiredPath path, String reason) {
            if (!storedElsewhere.contains(path.path())) {
                problems.add(Problem.onHost(
                        facts.host(),
                        "required-file-missing",
                        path.component() + " needs " + path.path() + ", but " + reason
                                + "; a machine restored from this backup would not start",
                        "restore the missing file on the host, or list its path in the stored_elsewhere"
                                + " parameter of the backup-pki step"));
            }
        }

        private void addUnitFiles(SystemdUnitFacts unit) {
            extractPaths(unit, "FragmentPath").forEach(this::addRequiredPath);
            optional.addAll(extractPaths(unit, "DropInPaths"));
            optional.addAll(extractPaths(unit, "EnvironmentFiles"));
        }

        private static List<String> extractPaths(SystemdUnitFacts unit, String property) {
            return PATH.matcher(unit.properties().getOrDefault(property, ""))
                    .results()
                    .map(MatchResult::group)
                    .toList();
        }

        private void addCertificates(EtcdConnectionConfig.TlsFiles tls) {
            tls.caFile().ifPresent(this::addRequiredPath);
            tls.identity().ifPresent(own -> {
                addRequiredPath(own.certificate());
                addRequiredPath(own.key());
            });
        }

        List<String> requiredPaths() {
            return List.copyOf(required);
        }

        List<String> optionalPaths() {
            return optional.stream().filter(path -> !required.contains(path)).toList();
        }

        List<Problem> problems() {
            return List.copyOf(problems);
        }
    }
}
