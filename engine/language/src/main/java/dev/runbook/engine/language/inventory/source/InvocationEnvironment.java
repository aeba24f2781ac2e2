package dev.runbook.engine.language.inventory.source;

import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.language.inventory.sops.AgeIdentities;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultPasswordProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The environment in which a command runs.
 *
 * @param workingDirectory the absolute directory against which relative paths are resolved
 * @param home the absolute directory that replaces {@code ~}
 * @param user the local login name, used for hosts without {@code ansible_user}
 * @param ansible the environment variables, for Ansible's settings, the lookup {@code env} and {@code sops}
 * @param identities the age identities, which are also used for SOPS
 * @param shippedRunbooks the absolute directory of the runbooks that can be included by name
 */
public record InvocationEnvironment(
        Path workingDirectory,
        Path home,
        String user,
        RemoteFileResolver remote,
        Map<String, String> ansible,
        AnsibleVaultPasswordProvider vault,
        AgeIdentities identities,
        Optional<Path> shippedRunbooks) {
    /** Creates the invocation environment for a command that fetches no remote files. */
    public InvocationEnvironment(Path workingDirectory, Path home, String user) {
        this(
                workingDirectory,
                home,
                user,
                RemoteFileResolver.NO_FETCH,
                Map.of(),
                AnsibleVaultPasswordProvider.NONE,
                AgeIdentities.NONE,
                Optional.empty());
    }

    public InvocationEnvironment {
        if (!workingDirectory.isAbsolute() || !home.isAbsolute()) {
            throw new IllegalArgumentException("the working directory and home directory must be absolute paths: "
                    + workingDirectory + ", " + home);
        }
        ansible = Map.copyOf(ansible);
    }

    public InvocationEnvironment with(RemoteFileResolver files) {
        return new InvocationEnvironment(
                workingDirectory, home, user, files, ansible, vault, identities, shippedRunbooks);
    }

    public InvocationEnvironment with(Map<String, String> environment) {
        return new InvocationEnvironment(
                workingDirectory, home, user, remote, environment, vault, identities, shippedRunbooks);
    }

    public InvocationEnvironment with(AnsibleVaultPasswordProvider passwords) {
        return new InvocationEnvironment(
                workingDirectory, home, user, remote, ansible, passwords, identities, shippedRunbooks);
    }

    public InvocationEnvironment with(AgeIdentities found) {
        return new InvocationEnvironment(workingDirectory, home, user, remote, ansible, vault, found, shippedRunbooks);
    }

    public InvocationEnvironment withShippedRunbooks(Path directory) {
        return new InvocationEnvironment(
                workingDirectory, home, user, remote, ansible, vault, identities, Optional.of(directory));
    }

    /** Returns a copy of this environment that resolves relative paths against the given file's directory. */
    public InvocationEnvironment withWorkingDirectoryOfFile(String file) {
        var directory = workingDirectory
                .resolve(file)
                .resolveSibling("")
                .toAbsolutePath()
                .normalize();
        return withWorkingDirectory(directory);
    }

    public InvocationEnvironment withWorkingDirectory(Path directory) {
        return new InvocationEnvironment(directory, home, user, remote, ansible, vault, identities, shippedRunbooks);
    }

    /** Resolves a path as a shell would. A backup URL resolves to the local path of the downloaded file. */
    public Path resolvePath(String path) {
        var fetched = remote.resolveLocalPath(path);
        if (fetched.isPresent()) {
            return fetched.get();
        }
        if (path.equals("~") || path.startsWith("~/")) {
            return home.resolve(path.substring(Math.min(2, path.length()))).normalize();
        }
        return workingDirectory.resolve(path).normalize();
    }

    /** Omits the environment variables, which may contain secrets. */
    @Override
    public String toString() {
        return user + " in " + workingDirectory;
    }
}
