package dev.runbook.etcd.backup.store.directory;

import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Set;

/** An upload to a local directory. The data is written to a hidden file until the upload is complete. */
final class FileSystemUpload implements ObjectUpload {
    private Path file;
    private final Path partialFile;
    private final FileChannel channel;

    FileSystemUpload(Path file) throws IOException {
        this.file = file;
        this.partialFile =
                file.resolveSibling(UnfinishedUpload.generatePartialFileName(String.valueOf(file.getFileName())));
        this.channel = FileChannel.open(
                partialFile, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnly.FILE);
        // Delete the hidden temporary file when the JVM exits, so that Ctrl-C does not leave behind a partial snapshot,
        // which contains Secrets.
        partialFile.toFile().deleteOnExit();
    }

    @Override
    public OutputStream outputStream() {
        return new BulkOutputStream() {

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                var remaining = ByteBuffer.wrap(bytes, offset, length);
                try {
                    while (remaining.hasRemaining()) {
                        channel.write(remaining);
                    }
                } catch (IOException e) {
                    throw FileSystemBackupStore.translateError("cannot write " + file, e);
                }
            }
        };
    }

    @Override
    public boolean tryRename(String fileName) {
        file = file.resolveSibling(fileName);
        return true;
    }

    @Override
    public void publish() throws BackupStoreException {
        try {
            channel.close();
            giveToService();
            DurableFile.publish(partialFile, file);
        } catch (FileAlreadyExistsException e) {
            throw BackupStoreException.forExistingObject(file);
        } catch (IOException e) {
            throw FileSystemBackupStore.translateError("cannot write " + file, e);
        }
    }

    /** A service could not read a file that root has added to its store, such as the result of a drill by hand. */
    private void giveToService() throws IOException {
        var service = Files.getOwner(partialFile.resolveSibling("."));
        // The service can replace the file with a link.
        var view = Files.getFileAttributeView(partialFile, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (service.getName().equals(JobUser.NAME) && view.getOwner().getName().equals("root")) {
            view.setOwner(service);
        }
    }

    @Override
    public void close() {
        try (channel) {
            Files.deleteIfExists(partialFile);
        } catch (IOException e) {
            // If the temporary file cannot be deleted now, try again when the JVM exits. The file is hidden and is
            // never listed as an object.
            partialFile.toFile().deleteOnExit();
        }
    }
}
