package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer;
import dev.runbook.etcd.cluster.discovery.MemberReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The inventories that discovery has written to the state directory. */
record SavedInventories(ConnectionOptions options) {
    private Path directory() {
        return new StateDirectory(options.environment()).resolveInventoryDirectory();
    }

    private RunbookLoader.InventoryLoadResult load(Path file) {
        return RunbookLoader.loadInventory(
                RunbookTargetOptions.buildInventoryRequest(options.environment(), List.of(file)));
    }

    /** Returns whether a discovery has saved or proposed the file. Loading any other inventory may run a program. */
    boolean contains(Path file) {
        return options.environment()
                .resolve(file)
                .toAbsolutePath()
                .normalize()
                .startsWith(directory().normalize());
    }

    /** Makes the suggested commands that name a generated inventory omit the options that the inventory holds. */
    void shortenSuggestedCommands(Path file) {
        if (options.knownHosts.isEmpty() && options.privateKey().isEmpty()) {
            return;
        }
        var hosts = new ArrayList<SshConnection>();
        for (var host : load(file).inventory().hosts()) {
            if (!(host.connectionSettings()
                    instanceof ConnectionSettingsResult.ValidSettings(SshConnection ssh, var _))) {
                return;
            }
            hosts.add(ssh);
        }
        Invocation.installRemainingArguments(file.toString(), options.toArguments(hosts));
    }

    /** Saves an inventory on which all sources agree. Later discoveries are compared with it. */
    Path save(String host, String text) throws UsageException {
        return write(directory(), host, text);
    }

    /** Saves an inventory for the user to review. A proposal is no evidence for later discoveries. */
    Path saveProposal(String name, String text) throws UsageException {
        return write(directory().resolve("proposed"), name, text);
    }

    /** Names the file after its content, because an earlier run needs its own inventory to resume or revert. */
    private Path write(Path directory, String name, String text) throws UsageException {
        var file = directory.resolve(
                name.replaceAll("[^\\w.-]", "_") + "-" + Sha256.hashText(text).substring(0, 8) + ".yml");
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UsageException("cannot create " + directory + "; set RUNBOOK_STATE to a writable directory");
        }
        AtomicFile.writePublic(file, text);
        shortenSuggestedCommands(file);
        return file;
    }

    /**
     * Returns the etcd hosts of each saved inventory that has a host of the cluster. A cluster ID cannot select the
     * files, because every restore changes it.
     *
     * @param port the SSH port, which distinguishes machines behind one address
     */
    List<MemberReference> listMembers(Predicate<String> isInCluster, Optional<String> port) throws UsageException {
        var references = new ArrayList<MemberReference>();
        for (var file : listFiles()) {
            var loaded = load(file);
            var error = loaded.problems().stream().filter(Problem::isError).findFirst();
            if (error.isPresent()) {
                throw new UsageException("cannot read the saved inventory " + file + ": "
                        + error.get().summary() + "; correct or delete the file");
            }
            var addresses = loaded.inventory().listHostsInGroup("etcd").stream()
                    .filter(host ->
                            host.variableText("ansible_port").orElse("22").equals(port.orElse("22")))
                    .map(host -> host.variableText("ansible_host").orElse(host.name()))
                    .filter(address -> !address.equals(InventoryRenderer.UNKNOWN))
                    .toList();
            if (addresses.stream().anyMatch(isInCluster)) {
                addresses.forEach(
                        address -> references.add(new MemberReference(address, "the saved inventory " + file)));
            }
        }
        return references;
    }

    /** Returns the etcd host of a saved inventory that has exactly one. Returns empty for any other file. */
    Optional<InventoryHost> findLoneMember(Path file) throws UsageException {
        var directory = directory().normalize();
        if (!directory.equals(
                options.environment().resolve(file).toAbsolutePath().normalize().getParent())) {
            return Optional.empty();
        }
        // The command itself reports an invalid inventory.
        var members = load(file).inventory().listHostsInGroup("etcd");
        return members.size() == 1 ? Optional.of(members.getFirst()) : Optional.empty();
    }

    private List<Path> listFiles() throws UsageException {
        var directory = directory();
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".yml"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UsageException(
                    "cannot list the saved inventories in " + directory + "; check the permissions of the directory");
        }
    }
}
