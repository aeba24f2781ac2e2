package dev.runbook.etcd.backup.schedule;

import dev.runbook.engine.transport.shell.script.ShellQuoter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files that the system user {@code runbook} can use in a job on this machine. The answers come from owners and
 * modes, because that user may not exist yet.
 */
public enum JobUser {
    UNDER_CRON,
    /** The user inside the sandbox of a {@link SystemdService}. */
    UNDER_SYSTEMD;

    public static final String NAME = "runbook";

    /** The home, working and state directory. On a managed host, /var/lib/runbook has root's locks and journals. */
    public static final String HOME = "/var/lib/runbook-jobs";

    static final String CREATE_COMMAND = "useradd --system --home-dir " + HOME + " --shell /usr/sbin/nologin " + NAME;

    private static final Pattern HIDDEN = Pattern.compile("/(home|root|run/user|tmp|var/tmp)(/.*)?");
    private static final Pattern READ_ONLY = Pattern.compile("/(usr|boot|efi|etc)(/.*)?");
    private static final Pattern TEMPORARY = Pattern.compile("/(tmp|var/tmp|run|dev)(/.*)?");

    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int ENTER = 1;

    public boolean canRead(Path file) throws IOException {
        return findObstacle(file, READ).isEmpty();
    }

    /** Checks a file or directory. If it does not exist, checks the directories that lead to it. */
    public void requireReadable(Path file) throws InvalidScheduleException, IOException {
        var obstacle = findObstacle(file, READ);
        if (obstacle.isPresent()) {
            throw new InvalidScheduleException(file + " cannot be read by the job, because " + obstacle.get());
        }
    }

    /** Checks a directory for backups. If it does not exist, checks the directories that lead to it. */
    public void requireDestination(Path directory) throws InvalidScheduleException, IOException {
        var advice = "; use a remote store, or a directory such as /var/backups/etcd/";
        if (isBelow(TEMPORARY, directory)) {
            throw new InvalidScheduleException(
                    "backups in " + directory + " would be lost when the job ends or the machine restarts" + advice);
        }
        if (this == UNDER_SYSTEMD && (isBelow(READ_ONLY, directory) || isBelow(HIDDEN, directory))) {
            throw new InvalidScheduleException(
                    "the sandbox of the service does not allow writing to " + directory + advice);
        }
        var obstacle = findObstacle(directory, READ | WRITE);
        if (obstacle.isPresent()) {
            throw new InvalidScheduleException("the job cannot write to " + directory + ", because " + obstacle.get());
        }
    }

    /** Returns the reason why access is denied, and the next step. */
    private Optional<String> findObstacle(Path file, int access) throws IOException {
        var move = "use a path below /etc/runbook or /opt for a file, and below /var for backups";
        if (this == UNDER_SYSTEMD && isBelow(HIDDEN, file)) {
            return Optional.of("the service has no access to home directories or /tmp; " + move);
        }
        for (var path : List.of(file, resolveLinks(file))) {
            for (var parent = path.getParent(); parent != null; parent = parent.getParent()) {
                if (!isAllowed(parent, ENTER)) {
                    return Optional.of("the user runbook cannot enter " + parent + "; change its mode, or " + move);
                }
            }
        }
        return isAllowed(file, Files.isDirectory(file) ? access | ENTER : access)
                ? Optional.empty()
                : Optional.of("its mode denies that to the user runbook; use another path, or run `chown "
                        + (access == READ ? "" : "-R ") + "runbook " + ShellQuoter.quote(file.toString())
                        + "`. If that user is missing, first run `" + CREATE_COMMAND + "`");
    }

    private static boolean isBelow(Pattern directories, Path file) throws IOException {
        return directories.matcher(file.toString()).matches()
                || directories.matcher(resolveLinks(file).toString()).matches();
    }

    private static Path resolveLinks(Path file) throws IOException {
        var parent = file.getParent();
        return parent == null || Files.exists(file)
                ? file.toRealPath()
                : resolveLinks(parent).resolve(file.getFileName());
    }

    private static boolean isAllowed(Path path, int access) throws IOException {
        if (!Files.exists(path)) {
            return true;
        }
        var attributes = Files.readAttributes(path, PosixFileAttributes.class);
        var group = attributes.group().getName();
        boolean isMember = group.equals(NAME)
                || Files.readAllLines(Path.of("/etc/group")).stream()
                        .anyMatch(line -> line.matches(Pattern.quote(group) + ":.*[:,]" + NAME + "(,.*)?"));
        int shift = attributes.owner().getName().equals(NAME) ? 6 : isMember ? 3 : 0;
        return ((int) Files.getAttribute(path, "unix:mode") >> shift & access) == access;
    }
}
