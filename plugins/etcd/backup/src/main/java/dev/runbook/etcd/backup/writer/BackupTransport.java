package dev.runbook.etcd.backup.writer;

import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.ssh.SshConnector;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.store.BackupStoreFactory;
import dev.runbook.etcd.backup.store.factory.DefaultBackupStoreFactory;
import java.time.Clock;
import java.util.List;

/** Lets every real host write to backup stores and download from them. */
public final class BackupTransport implements TransportExtension {
    @Override
    public List<HostService.Factory> createServiceFactories(Controller controller) {
        return List.of(createWriter(controller));
    }

    public static DefaultBackupWriter createWriter(Controller controller) {
        return new DefaultBackupWriter(
                createStoreFactory(controller.ssh()), Clock.systemUTC(), controller.name(), controller.version());
    }

    public static BackupStoreFactory createStoreFactory(SshSettings ssh) {
        return new DefaultBackupStoreFactory(
                new DefaultSftpDialer(new SshConnector(ssh), System.getProperty("user.name")), ssh.localEnvironment());
    }
}
