package dev.runbook.cli.schedule;

import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.backup.steps.SnapshotStep;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Collects the local files and directories that scheduled runs need, and refuses settings with which every run would fail. */
final class JobNeeds {
    static final String KEY_VARIABLE = "ansible_ssh_private_key_file";

    /** Hides the key in the Ansible configuration, which the job replaces with its own key. */
    static final Path NO_KEY = Path.of("/dev/null");

    private static final Pattern FILE_IN_URL = Pattern.compile("[?&](key|ca)=([^&]*)");

    /** The files that must exist. */
    final Set<Path> files = new LinkedHashSet<>();

    /** The private keys that the inventories name. */
    final Set<Path> sshKeys = new LinkedHashSet<>();

    /** The directories that receive backups. */
    final Set<Path> directories = new LinkedHashSet<>();

    /** The stores and files that receive backups, of all clusters. */
    final Set<String> destinations = new HashSet<>();

    /** Whether the SSH arguments name a key, which {@link #KEY_VARIABLE} cannot replace. */
    boolean hasKeyInArguments;

    /** Adds the needs of the run for one cluster. */
    void add(RunbookLoadResult.LoadedRunbook run, InvocationEnvironment environment)
            throws InvalidScheduleException, RefusedException, IOException {
        var own = new HashSet<String>();
        var seen = new HashSet<String>();
        for (var step : run.selectedSteps()) {
            var hosts = run.selectExecutingHosts(step);
            for (var host : hosts) {
                if (seen.add(host.name())) {
                    addLogin(host, environment);
                }
            }
            if (step.call().type() instanceof SnapshotStep && !hosts.isEmpty()) {
                addBackup(run, step, hosts.getFirst()).ifPresent(own::add);
            }
        }
        if (run.runbook().hasAnsibleContent()) {
            requireSameSettings(AnsibleSettings::readPlaybookSettings, environment);
        }
        for (var value : run.inputs().values()) {
            addFilesInUrl(value.toString());
        }
        for (var destination : own) {
            if (!destinations.add(destination)) {
                throw new InvalidScheduleException("several clusters would write their backups to " + destination
                        + "; give each inventory its own variable `store`, and schedule a runbook with the step"
                        + " `{include: backup-offsite, with: {to: '{{ store }}', encrypt_to: [PUBLIC-KEY]}}`");
            }
        }
    }

    private void addLogin(InventoryHost host, InvocationEnvironment environment) throws InvalidScheduleException {
        requireSameSettings(where -> AnsibleSettings.resolveConnectionVariables(host, where), environment);
        if (!(host.connectionSettings()
                instanceof
                ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SshConnection ssh, var warnings))) {
            return;
        }
        for (var warning : warnings) {
            if (warning.code().equals("opaque-variable")) {
                throw new InvalidScheduleException("the job would have no sudo password for " + host.name() + ": "
                        + warning.summary() + "; pass --vault-password-file FILE or --identity FILE");
            }
        }
        var arguments = SshArguments.of(ssh.arguments());
        arguments.configuration().map(environment::resolvePath).ifPresent(files::add);
        hasKeyInArguments |= !arguments.identities().isEmpty();
        sshKeys.addAll(ssh.keys());
        ssh.jumps().forEach(jump -> sshKeys.addAll(jump.keys()));
        sshKeys.remove(NO_KEY);
    }

    /** The job has neither the working directory, the home directory nor the variables of this command. */
    private static void requireSameSettings(
            Function<InvocationEnvironment, Map<String, ? extends YamlValue>> settings,
            InvocationEnvironment environment)
            throws InvalidScheduleException {
        var home = Path.of(JobUser.HOME);
        var inJob = settings.apply(new InvocationEnvironment(home, home, JobUser.NAME));
        for (var setting : settings.apply(environment).entrySet()) {
            if (!inJob.containsKey(setting.getKey()) && !setting.getKey().equals(KEY_VARIABLE)) {
                throw new InvalidScheduleException(
                        "the job would run without " + setting.getKey() + ", which is set in "
                                + setting.getValue().position().file()
                                + "; set it in the inventory, or move the setting to /etc/ansible/ansible.cfg");
            }
        }
    }

    /** Returns the destination of a snapshot step, unless it has none or depends on the hosts' answers. */
    private Optional<String> addBackup(RunbookLoadResult.LoadedRunbook run, Step step, InventoryHost host)
            throws InvalidScheduleException, RefusedException, IOException {
        var backup = bind(run, step, host, "RUN-ID");
        if (backup.flatMap(SnapshotStep.Parameters::to).isEmpty()
                || backup.get().via() == SnapshotStep.SaveMethod.NODE) {
            return Optional.empty();
        }
        var to = backup.get().to().orElseThrow();
        var next = bind(run, step, host, "NEXT")
                .flatMap(SnapshotStep.Parameters::to)
                .orElse(to);
        if (backup.get().store().isPresent()) {
            checkKeys(backup.get(), to);
        } else if (to.equals(next) || !to.startsWith("/")) {
            throw new InvalidScheduleException(
                    "each run needs a new file with an absolute path, but the backup would be written to " + to
                            + "; pass a directory that ends in /, such as -e to=/var/backups/etcd/");
        }
        var directory = Path.of(to.replaceFirst("^file://", "")).normalize();
        if (directory.isAbsolute()) {
            while (!Path.of(next.replaceFirst("^file://", "")).normalize().startsWith(directory)) {
                directory = directory.resolve("..").normalize();
            }
            directories.add(directory);
        }
        addFilesInUrl(to);
        return Optional.of(backup.get().store().orElse(to));
    }

    private static Optional<SnapshotStep.Parameters> bind(
            RunbookLoadResult.LoadedRunbook run, Step step, InventoryHost host, String runId) throws RefusedException {
        return switch (step.call().bindParameters(new ExpressionScope(host, run.inputs(), Map.of(), runId))) {
            case ParameterBindingResult.BoundValue<?>(var value) -> Optional.of((SnapshotStep.Parameters) value);
            case ParameterBindingResult.BindFailure<?>(var problems) -> {
                if (step.when().isPresent()
                        || run.runbook().usesHostFacts()
                        || run.runbook().hasAnsibleContent()
                        || ExpressionScope.containsOutput(step.call().references())) {
                    yield Optional.empty();
                }
                throw new RefusedException(problems.getFirst());
            }
        };
    }

    private void checkKeys(SnapshotStep.Parameters backup, String store) throws InvalidScheduleException, IOException {
        if (backup.encryptTo().isEmpty() && !backup.allow().contains(SnapshotStep.NOT_ENCRYPTED)) {
            throw new InvalidScheduleException("every run would refuse to write an unencrypted backup to " + store
                    + "; schedule backup-offsite with -e encrypt_to=PUBLIC-KEY");
        }
        AgeRecipients.of(backup.encryptTo());
        backup.signWith().ifPresent(files::add);
        // This command may run as a user who cannot read the key.
        if (backup.signWith().filter(Files::isReadable).isPresent()) {
            SshSigner.read(backup.signWith().get(), Optional.empty());
        }
    }

    private void addFilesInUrl(String url) throws InvalidScheduleException {
        for (var option : FILE_IN_URL
                .matcher(url.matches("/?(s3|sftp):/.*") ? url : "")
                .results()
                .toList()) {
            if (!option.group(2).startsWith("/")) {
                throw new InvalidScheduleException("the job has another working directory; give " + option.group(1)
                        + "= in the store URL an absolute path");
            }
            files.add(Path.of(URLDecoder.decode(option.group(2).replace("+", "%2B"), StandardCharsets.UTF_8)));
        }
    }
}
