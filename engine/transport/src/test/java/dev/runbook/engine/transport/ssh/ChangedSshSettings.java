package dev.runbook.engine.transport.ssh;

import java.nio.file.Path;
import java.util.Optional;

/** Copies SSH settings with one value changed. */
final class ChangedSshSettings {
    private ChangedSshSettings() {}

    static SshSettings withAcceptNewHostKeys(SshSettings settings) {
        return new SshSettings(
                settings.knownHosts(),
                true,
                settings.connectTimeout(),
                settings.keepAlive(),
                settings.defaultKeys(),
                settings.agentSocket(),
                settings.openSsh(),
                settings.prompt(),
                settings.localEnvironment());
    }

    static SshSettings withAgent(SshSettings settings, Path socket) {
        return new SshSettings(
                settings.knownHosts(),
                settings.acceptNew(),
                settings.connectTimeout(),
                settings.keepAlive(),
                settings.defaultKeys(),
                Optional.of(socket),
                settings.openSsh(),
                settings.prompt(),
                settings.localEnvironment());
    }

    static SshSettings withOpenSshConfig(SshSettings settings, SshSettings.OpenSshConfigLocation config) {
        return new SshSettings(
                settings.knownHosts(),
                settings.acceptNew(),
                settings.connectTimeout(),
                settings.keepAlive(),
                settings.defaultKeys(),
                settings.agentSocket(),
                Optional.of(config),
                settings.prompt(),
                settings.localEnvironment());
    }
}
