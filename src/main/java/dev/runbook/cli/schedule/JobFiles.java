package dev.runbook.cli.schedule;

import dev.runbook.etcd.backup.schedule.Credentials;
import dev.runbook.etcd.backup.schedule.CronJobManifestRenderer;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.JobUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides how a job gets its files, and refuses a job that would lack one.
 *
 * @param user the user of a job on this machine, or empty for a pod
 */
record JobFiles(Optional<JobUser> user) {
    /** The limit of both a systemd credential and a Kubernetes Secret. */
    private static final long MAX_COPY_BYTES = 1 << 20;

    /**
     * Returns the key of the inventories that the job cannot read, if the job's own key can replace it. An inventory's key
     * takes precedence over {@code --private-key}.
     */
    Optional<Path> findKeyToReplace(JobNeeds needs, boolean acceptsVariables)
            throws InvalidScheduleException, IOException {
        for (var key : needs.sshKeys) {
            if (user.isEmpty()
                    ? key.startsWith(CronJobManifestRenderer.SECRET)
                    : Files.exists(key) && user.get().canRead(key)) {
                continue;
            }
            if (acceptsVariables && needs.sshKeys.size() == 1 && !needs.hasKeyInArguments) {
                return Optional.of(key);
            }
            throw new InvalidScheduleException("the job cannot read the SSH key " + key + " of the inventory; remove "
                    + JobNeeds.KEY_VARIABLE
                    + " and any -i from the inventory, so that the job uses its own key, or name a copy "
                    + (user.isEmpty()
                            ? "below " + CronJobManifestRenderer.SECRET + " and add it to the job's Secret"
                            : "in /etc/runbook that the user runbook owns"));
        }
        return Optional.empty();
    }

    /** Returns the files of which the job gets copies. It reads the others in place. A path input need not exist yet. */
    List<String> selectPrivateFiles(JobNeeds needs, Collection<Path> inputs, List<String> command)
            throws InvalidScheduleException, RefusedException, IOException {
        var copies = new ArrayList<String>();
        for (var file : Stream.concat(needs.files.stream(), inputs.stream()).toList()) {
            if (needs.files.contains(file) && Files.notExists(file)) {
                throw new InvalidScheduleException(file + " does not exist; create the file, or correct the path");
            }
            if (user.isPresent() && user.get().canRead(file)) {
                continue;
            }
            // A copy is not executable, so a script that prints a password would be taken for the password.
            if (!user.equals(Optional.of(JobUser.UNDER_CRON))
                    && Credentials.isNamedIn(command, file.toString())
                    && Files.isRegularFile(file)
                    && !Files.isExecutable(file)
                    && Files.size(file) <= MAX_COPY_BYTES
                    && (user.isEmpty() || !(file.startsWith("/tmp") || file.startsWith("/var/tmp")))) {
                copies.add(file.toString());
            } else {
                user.orElseThrow(
                                () -> PodFiles.createRefusal(
                                        "the run needs " + file + ", but a pod has no files of this machine",
                                        "pass it as -e NAME=FILE, which works for a file of at most 1 MB that is not executable"))
                        .requireReadable(file);
            }
        }
        return copies;
    }

    /** Checks the files that a job on this machine can read only in place, such as inventories and included runbooks. */
    void requireReadable(Set<Path> files) throws InvalidScheduleException, IOException {
        if (user.isPresent()) {
            for (var file : files) {
                user.get().requireReadable(file);
            }
        }
    }

    /** Checks the directories for backups, and returns those that must be created. */
    List<String> listNewDirectories(JobNeeds needs) throws InvalidScheduleException, RefusedException, IOException {
        for (var directory : needs.directories) {
            user.orElseThrow(() -> PodFiles.createRefusal(
                            "the backup goes to the local path " + directory + ", which is lost when the pod ends",
                            "send backups to a remote store with backup-offsite"))
                    .requireDestination(directory);
        }
        if (user.isEmpty() && needs.destinations.stream().anyMatch(url -> url.matches(".*[?&]profile=.*"))) {
            throw PodFiles.createRefusal(
                    "a pod has no AWS profiles",
                    "remove profile= from the store URL, and put the keys in the job's environment Secret");
        }
        return needs.directories.stream()
                .filter(Files::notExists)
                .map(Path::toString)
                .toList();
    }
}
