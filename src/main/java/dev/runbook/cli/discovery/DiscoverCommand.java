package dev.runbook.cli.discovery;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.snapshot.SnapshotArgument;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer.DiscoveryResult;
import dev.runbook.etcd.cluster.discovery.ClusterMembership;
import dev.runbook.etcd.cluster.discovery.DiscoveredHost;
import dev.runbook.etcd.cluster.discovery.MembershipReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "discover",
        description =
                "Generates an inventory of all hosts in a cluster, starting from one host. Makes no changes to the"
                        + " hosts.")
final class DiscoverCommand extends AbstractBackupReadingCommand {
    @Parameters(
            paramLabel = "[USER@]HOST[:PORT]",
            arity = "0..1",
            description = "Any control plane host. The same SSH login is used for the other hosts.")
    @Nullable
    String first;

    @Option(
            names = "--from",
            paramLabel = "SNAPSHOT",
            description = "Read the hosts from a snapshot if no member is available. Specify a snapshot file, a copy of"
                    + " member/snap/db, or a backup in a store, such as s3://BUCKET/prod/latest.")
    @Nullable
    String snapshot;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "The output file, which must not exist. Default: standard output.")
    @Nullable
    Path file;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description =
                    "Set an Ansible connection variable for all hosts, such as ansible_ssh_common_args='-J BASTION'."
                            + " Can be repeated. All variables except passwords are written to the inventory.")
    List<String> variables = new ArrayList<>();

    DiscoverCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException, InvalidSnapshotException, IOException {
        if ((first == null) == (snapshot == null)) {
            throw new UsageException("specify exactly one source: either USER@HOST or --from SNAPSHOT");
        }
        if (file != null && Files.exists(file)) {
            throw createFileExistsError(file);
        }
        if (file == null && terminal.isJsonEnabled()) {
            throw new UsageException("the inventory cannot be printed as JSON; also specify --to FILE");
        }
        Optional<SshDestination> host = first == null ? Optional.empty() : Optional.of(parseDestination(first));
        var login = SshLoginSettings.of(host, variables, connections);
        if (host.isEmpty() && connections.acceptNewHostKeys) {
            terminal.printNote(
                    "--accept-new-host-keys does not apply to the addresses in a snapshot. Review the inventory, then pass the option to the next command.");
        }
        var discoverer = login.createDiscoverer(terminal, terminal::printProblems);
        return switch (host.isPresent()
                ? discoverer.discover(host.get().address())
                : discoverer.discover(readMemberListFromSnapshot(terminal))) {
            case DiscoveryResult.DiscoveryFailure failure -> toExitCode(failure);
            case DiscoveryResult.DiscoverySuccess(var hosts) -> {
                if (host.isPresent()) {
                    var seed = host.get().address();
                    var cluster = new DiscoveredCluster(
                            seed,
                            login,
                            discoverer,
                            hosts,
                            proposal -> SuggestedCommand.of("doctor").withInventories(List.of(proposal.toString())));
                    var conflicts = cluster.findConflicts();
                    if (!conflicts.isEmpty()) {
                        terminal.printProblems(cluster.explainRefusal(conflicts));
                        yield ExitCode.PREFLIGHT;
                    }
                    login.suggestJumpHost(terminal, seed, hosts);
                }
                writeInventory(
                        terminal,
                        login.renderPortableInventory(hosts.membership(), hosts.listHosts()),
                        hosts.listHosts().stream().map(DiscoveredHost::name).toList());
                yield ExitCode.DONE;
            }
        };
    }

    static ExitCode toExitCode(DiscoveryResult.DiscoveryFailure failure) {
        return failure == DiscoveryResult.DiscoveryFailure.INVALID_LOGIN ? ExitCode.BAD_INPUT : ExitCode.PREFLIGHT;
    }

    static SshDestination parseDestination(String text) throws UsageException {
        return SshDestination.parse(text)
                .orElseThrow(() -> new UsageException(text + " is not a valid host; use USER@HOST or USER@HOST:PORT"));
    }

    private ClusterMembership readMemberListFromSnapshot(Terminal terminal)
            throws UsageException, InvalidSnapshotException, IOException {
        var name = String.valueOf(snapshot);
        try (var opened = new SnapshotArgument(name).open(terminal, keys)) {
            return MembershipReader.readSnapshot(opened, name);
        }
    }

    private void writeInventory(Terminal terminal, String text, List<String> hosts) throws UsageException {
        if (file == null) {
            terminal.printDocument(text);
            return;
        }
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException e) {
            throw createFileExistsError(file);
        } catch (IOException e) {
            throw new UsageException("cannot write " + file + " ("
                    + e.getClass().getSimpleName() + "); check the directory and its permissions");
        }
        new SavedInventories(connections).shortenSuggestedCommands(file);
        terminal.emitJson(new CliJsonOutput.FileWritten(file.toString(), JsonOutputEnums.FileKind.INVENTORY));
        terminal.printNote(file + ": " + String.join(", ", hosts) + "; to compare the inventory with the cluster, run "
                + SuggestedCommand.of("doctor", "-i", file.toString()).inBackticks());
    }

    private static UsageException createFileExistsError(Path file) {
        return new UsageException(file + " already exists; choose another name, or move the existing file");
    }
}
