package dev.runbook.cli.protect;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.etcd.backup.schedule.JobUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that {@code protect} installs.
 *
 * @param content the text without its final line break
 * @param isSecret whether only the owner may read the file, and no plan or journal may have its content
 */
record ServiceFile(Path path, SensitiveString content, String owner, boolean isSecret) {
    static ServiceFile ofText(Path path, String text) {
        return new ServiceFile(path, new SensitiveString(text.strip()), "root", false);
    }

    static ServiceFile ofKey(Path path, SensitiveString key) {
        return new ServiceFile(path, new SensitiveString(key.reveal().strip()), JobUser.NAME, true);
    }

    boolean isInstalled() throws IOException {
        return Files.isRegularFile(path) && Files.readString(path).equals(content.reveal() + "\n");
    }
}
