package dev.runbook.load.source;

import dev.runbook.load.age.AgeIdentities;
import dev.runbook.load.vault.VaultPasswords;
import dev.runbook.step.RemoteFiles;
import java.nio.file.Path;
import java.util.Map;

/**
 * Environment of an invocation: current folder, home, user, and what it can fetch.
 *
 * @param currentFolder absolute; relative paths count from here
 * @param home absolute; replaces {@code ~}
 * @param user the login name here, for hosts whose inventory gives no {@code ansible_user}
 * @param remote files that are not on this machine
 * @param ansible variables of the environment that Ansible reads, by their names
 * @param vault passwords of the call for what Ansible Vault has encrypted
 * @param identities for what is encrypted with age, by SOPS too
 */
public record Surroundings(
        Path currentFolder,
        Path home,
        String user,
        RemoteFiles remote,
        Map<String, String> ansible,
        VaultPasswords vault,
        AgeIdentities identities) {
    /** Of an invocation that fetches nothing. */
    public Surroundings(Path currentFolder, Path home, String user) {
        this(currentFolder, home, user, RemoteFiles.UNREAD, Map.of(), VaultPasswords.NONE, AgeIdentities.NONE);
    }

    public Surroundings {
        if (!currentFolder.isAbsolute() || !home.isAbsolute()) {
            throw new IllegalArgumentException("not absolute: " + currentFolder + ", " + home);
        }
        ansible = Map.copyOf(ansible);
    }

    public Surroundings with(RemoteFiles files) {
        return new Surroundings(currentFolder, home, user, files, ansible, vault, identities);
    }

    public Surroundings with(Map<String, String> environment) {
        return new Surroundings(currentFolder, home, user, remote, environment, vault, identities);
    }

    public Surroundings with(VaultPasswords passwords) {
        return new Surroundings(currentFolder, home, user, remote, ansible, passwords, identities);
    }

    public Surroundings with(AgeIdentities found) {
        return new Surroundings(currentFolder, home, user, remote, ansible, vault, found);
    }

    /** Resolves a path like a shell, and a backup in a store to where it lies once it is fetched. */
    public Path resolve(String path) {
        var fetched = remote.localOf(path);
        if (fetched.isPresent()) {
            return fetched.get();
        }
        if (path.equals("~") || path.startsWith("~/")) {
            return home.resolve(path.substring(Math.min(2, path.length()))).normalize();
        }
        return currentFolder.resolve(path).normalize();
    }
}
