package dev.runbook.cli.protect;

import com.google.common.collect.Maps;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.Sha256;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.inventory.SudoPasswordProvider;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.DeclaredSettings;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.schedule.Credentials;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.backup.schedule.SystemdService;
import dev.runbook.etcd.backup.store.s3.S3Variables;
import dev.runbook.etcd.backup.store.sftp.SftpLocation;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.ServiceLayout;
import dev.runbook.etcd.history.protection.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** Renders the inventory, the credentials and the unit of the service. */
record ServiceFiles(ServiceLayout layout, ConnectionOptions connections, ClusterSession.SelectedHosts selected) {
    static final List<String> GROUPS = List.of("etcd", "kube_control_plane");
    private static final Pattern PROXY_VARIABLE = Pattern.compile("(?i)(https?|no)_proxy");

    /** Returns the settings with the keys and the paths of the installation. */
    ProtectionSettings complete(ProtectionSettings settings, Keys keys) throws BackupCryptoException {
        var directory = layout.configDirectory();
        var recipients = new LinkedHashSet<>(List.of(keys.recipient()));
        recipients.addAll(settings.list(Setting.ENCRYPT_TO));
        recipients.remove(keys.serviceKey().deriveRecipient());
        boolean hasKey = Boolean.parseBoolean(settings.get(Setting.SERVICE_KEY));
        if (hasKey) {
            recipients.add(keys.serviceKey().deriveRecipient());
        }
        return settings.with(Setting.ENCRYPT_TO, List.copyOf(recipients))
                .with(
                        Setting.SIGN_WITH,
                        List.of(directory.resolve("signing.key").toString()))
                .with(Setting.SIGNED_BY, List.of(keys.toSigner().formatPublicKey()))
                .with(Setting.IDENTITY, hasKey ? List.of(layout.serviceKey().toString()) : List.of())
                .with(Setting.CREDENTIALS, List.of(directory.toString()));
    }

    /** Returns the files for complete settings. The last one is the unit. */
    List<ServiceFile> render(ProtectionSettings settings, Keys keys) throws UsageException, IOException {
        var store = settings.findStore().orElseThrow();
        var logins = new ServiceLogins(new CliHostConnector(connections).buildSshSettings(), layout.configDirectory());
        for (var host : selected.hosts()) {
            logins.add(host.name(), requireSsh(host));
        }
        if (store.startsWith("sftp://")) {
            var location = SftpLocation.parse(store);
            logins.add(location.host(), DefaultSftpDialer.toConnection(location, System.getProperty("user.name")));
        }
        var files = new ArrayList<>(logins.listFiles());
        files.add(ServiceFile.ofKey(Path.of(settings.get(Setting.SIGN_WITH)), keys.signingKey()));
        settings.find(Setting.IDENTITY)
                .ifPresent(file -> files.add(
                        ServiceFile.ofKey(Path.of(file), keys.serviceKey().format())));
        var environmentFile = layout.configDirectory().resolve(DeclaredSettings.ENVIRONMENT_FILE);
        files.add(new ServiceFile(environmentFile, renderEnvironment(settings), "root", true));
        files.add(ServiceFile.ofText(layout.inventory(), renderInventory(settings.with(Setting.HEARTBEAT, List.of()))));
        // The checksum changes the unit, and so restarts the service, even if the operator has edited a file in place.
        var checksum = Sha256.hashText(
                files.stream().map(file -> file.content().reveal()).collect(Collectors.joining("\0")));
        files.add(ServiceFile.ofText(
                layout.unitFile(),
                "# Written by `runbook protect` for the files with the checksum " + checksum + ".\n"
                        + renderUnit(environmentFile)));
        return files;
    }

    private static HostConnectionConfig.SshConnection requireSsh(InventoryHost host) throws UsageException {
        if (host.connection() instanceof HostConnectionConfig.SshConnection ssh) {
            return ssh;
        }
        throw new UsageException("the service reaches hosts only over SSH, unlike " + host.name()
                + "; run this command on a machine outside the cluster");
    }

    private SensitiveString renderEnvironment(ProtectionSettings settings) throws UsageException, IOException {
        var given = connections.environment().variables();
        var store = settings.findStore().orElseThrow();
        var variables = new TreeMap<>(Maps.filterKeys(given, PROXY_VARIABLE.asMatchPredicate()::test));
        if (store.startsWith("s3://")) {
            variables.putAll(S3Variables.selectLasting(store, given));
        }
        // `-e heartbeat=` removes the URL.
        settings.find(Setting.HEARTBEAT)
                .or(() -> Optional.ofNullable(given.get(Heartbeat.VARIABLE))
                        .filter(_ -> !settings.declared().containsKey(Setting.HEARTBEAT)))
                .ifPresent(url -> variables.put(Heartbeat.VARIABLE, url));
        var passwords = new HashSet<SensitiveString>();
        for (var host : selected.hosts()) {
            if (requireSsh(host).become() instanceof HostConnectionConfig.PrivilegeEscalation.SudoEscalation sudo) {
                (sudo.password().isPresent() ? sudo.password() : SudoPasswordProvider.readSudoPassword(connections))
                        .ifPresent(passwords::add);
            }
        }
        if (passwords.size() > 1) {
            throw new UsageException(
                    "the hosts have different sudo passwords, but the service keeps only one; use one password, or sudo without a password");
        }
        passwords.forEach(password -> variables.put("RUNBOOK_BECOME_PASSWORD", password.reveal()));
        var text = new StringBuilder("# The credentials of the service.");
        for (var variable : variables.entrySet()) {
            if (variable.getValue().chars().anyMatch(Character::isISOControl)) {
                throw new UsageException(
                        variable.getKey() + " has a line break or another control character; correct its value");
            }
            // systemd and a shell read this quoting alike.
            text.append(
                    "\n" + variable.getKey() + "=\"" + variable.getValue().replaceAll("[\\\\\"$`]", "\\\\$0") + "\"");
        }
        return new SensitiveString(text.toString());
    }

    private String renderInventory(ProtectionSettings settings) throws UsageException {
        var lines = new ArrayList<>(List.of(
                "# To change a setting, edit it and run `runbook protect -i " + layout.inventory() + "`.",
                "all:",
                "  vars:",
                "    ansible_ssh_common_args: -F " + layout.configDirectory().resolve(DeclaredSettings.SSH_CONFIG_FILE),
                "    " + ProtectionSettings.VARIABLE + ":"));
        settings.formatLines().forEach(line -> lines.add("      " + line));
        lines.add("  hosts:");
        for (var host : selected.hosts()) {
            lines.add("    '" + host.name() + "': "
                    + JsonMapper.shared().writeValueAsString(listVariables(host, settings)));
        }
        lines.add("  children:");
        for (var group : GROUPS) {
            // Without the group etcd, every host of an inventory is a member.
            var all = selected.hosts().stream().map(InventoryHost::name).toList();
            var hosts = selected.groups().getOrDefault(group, group.equals("etcd") ? all : List.of());
            lines.add("    " + group + ":");
            lines.add("      hosts: {"
                    + hosts.stream().map(host -> "'" + host + "': {}").collect(Collectors.joining(", ")) + "}");
        }
        return String.join("\n", lines);
    }

    private static Map<String, Object> listVariables(InventoryHost host, ProtectionSettings settings)
            throws UsageException {
        var ssh = requireSsh(host);
        var variables = new LinkedHashMap<String, Object>();
        if (ssh.client() == HostConnectionConfig.SshConnection.SshClientType.OPENSSH) {
            variables.put("ansible_connection", "openssh");
        }
        if (ssh.become() instanceof HostConnectionConfig.PrivilegeEscalation.SudoEscalation) {
            variables.put("ansible_become", true);
            for (var name : List.of("ansible_become_user", "ansible_become_exe", "ansible_become_flags")) {
                host.variableText(name).ifPresent(value -> variables.put(name, value));
            }
        }
        if (host.allowsProblem(SudoLogException.CODE)
                || settings.list(Setting.ALLOW).contains(SudoLogException.CODE)) {
            variables.put(InventoryHost.ALLOW_VARIABLE, SudoLogException.CODE);
        }
        return variables;
    }

    private String renderUnit(Path environmentFile) throws UsageException, IOException {
        var launcher =
                new ShippedFileLocator(connections.environment()).findLauncher().toAbsolutePath();
        try {
            JobUser.UNDER_SYSTEMD.requireReadable(launcher);
            var command = List.of(
                    launcher.toString(),
                    "protect",
                    "--foreground",
                    "-i",
                    layout.inventory().toString());
            return new SystemdService(
                            layout.name(),
                            "Protect the cluster " + layout.cluster(),
                            command,
                            new Credentials(List.of()),
                            environmentFile.toString())
                    .renderDaemon();
        } catch (InvalidScheduleException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
