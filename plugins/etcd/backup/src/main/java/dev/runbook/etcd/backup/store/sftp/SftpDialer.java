package dev.runbook.etcd.backup.store.sftp;

import dev.runbook.etcd.backup.store.BackupStoreException;
import net.schmizz.sshj.SSHClient;

/** Opens SSH connections to the hosts of SFTP stores. */
@FunctionalInterface
public interface SftpDialer {
    /** Opens an authenticated SSH connection to an SFTP host. The backup store closes the connection. */
    SSHClient dial(SftpLocation location) throws BackupStoreException;
}
