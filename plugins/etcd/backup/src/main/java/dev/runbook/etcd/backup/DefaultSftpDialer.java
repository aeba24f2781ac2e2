package dev.runbook.etcd.backup;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ssh.SshConnector;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreFactory;
import dev.runbook.etcd.backup.store.factory.DefaultBackupStoreFactory;
import dev.runbook.etcd.backup.store.sftp.SftpDialer;
import dev.runbook.etcd.backup.store.sftp.SftpLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.schmizz.sshj.SSHClient;

/**
 * Connects to SFTP servers with the same known hosts, keys and SSH agent that are used for inventory hosts.
 *
 * @param user the login name to use if the store's URL has none
 */
public record DefaultSftpDialer(SshConnector ssh, String user) implements SftpDialer {
    @Override
    public SSHClient dial(SftpLocation location) throws BackupStoreException {
        try {
            return ssh.login(location.host(), toConnection(location, user));
        } catch (NodeUnreachableException e) {
            throw BackupStoreException.forUnreachableStore(
                    String.valueOf(e.getMessage()), rewriteConnectionHintForStoreUrl(e.advice()));
        }
    }

    /** Returns the login for a store. {@code user} applies if the URL has none. */
    public static HostConnectionConfig.SshConnection toConnection(SftpLocation location, String user) {
        var arguments = new ArrayList<String>();
        if (location.port() != 22) {
            arguments.addAll(List.of("-p", Integer.toString(location.port())));
        }
        location.user().ifPresent(name -> arguments.addAll(List.of("-l", name)));
        arguments.add(location.host());
        return new HostConnectionConfig.SshConnection(
                location.host(),
                location.port(),
                location.user().orElse(user),
                location.key().stream().toList(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                arguments);
    }

    /** Rewrites a connection hint so that it refers to the store's URL instead of the inventory. */
    private static String rewriteConnectionHintForStoreUrl(String hint) {
        return hint.replaceAll("[,;] or [^,;]*ansible_ssh_private_key_passphrase.*", "")
                .replaceFirst("set ansible_connection to openssh .*, or ", "")
                .replace("ansible_ssh_private_key_file", "key=FILE in the store URL")
                .replace("ansible_host", "the store URL");
    }

    /** Returns the factory for every kind of store. */
    public static BackupStoreFactory createStoreFactory(SshSettings ssh) {
        return new DefaultBackupStoreFactory(
                new DefaultSftpDialer(new SshConnector(ssh), System.getProperty("user.name")), ssh.localEnvironment());
    }
}
