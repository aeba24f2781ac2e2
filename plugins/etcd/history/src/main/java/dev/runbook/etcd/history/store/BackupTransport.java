package dev.runbook.etcd.history.store;

import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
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
                DefaultSftpDialer.createStoreFactory(controller.ssh()),
                StoreComparison::read,
                Clock.systemUTC(),
                controller.name(),
                controller.version());
    }
}
