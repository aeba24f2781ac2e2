package dev.runbook.engine.language.inventory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds a hint to export the inventories with ansible-inventory, for use when only Ansible can read them. */
final class InventoryExportHint {
    private InventoryExportHint() {}

    /**
     * Builds a hint that tells the user to export all inventories with one command. They cannot be exported separately,
     * because Ansible plugins such as {@code constructed} define no hosts of their own.
     */
    static String buildHint(List<Path> sources, Path workingDirectory) {
        var target = workingDirectory.relativize(findAvailableFileName(sources, workingDirectory));
        var inventoryOptions = sources.stream().map(source -> "-i " + source).collect(Collectors.joining(" "));
        // The suggested command sets umask 077, because ansible-inventory writes decrypted Vault secrets to its output
        // file.
        return "use Ansible to export all hosts to a new file that only you can read: `(umask 077; ansible-inventory "
                + inventoryOptions + " --list --yaml --output " + target + ")`, then pass -i " + target + " instead";
    }

    /** Returns an unused file name outside the inventory directories, so that Ansible does not read the file. */
    private static Path findAvailableFileName(List<Path> sources, Path workingDirectory) {
        var directory = workingDirectory;
        while (directory.getParent() != null && isWithin(directory, sources, workingDirectory)) {
            directory = directory.getParent();
        }
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> "runbook-hosts" + (number == 1 ? "" : "-" + number) + ".yml")
                .map(directory::resolve)
                .filter(Files::notExists)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isWithin(Path directory, List<Path> sources, Path workingDirectory) {
        return sources.stream()
                .anyMatch(source ->
                        directory.startsWith(workingDirectory.resolve(source).normalize()));
    }
}
