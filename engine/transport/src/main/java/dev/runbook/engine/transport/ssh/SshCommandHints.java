package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Builds commands that the user can run to reproduce an SSH connection through the same jump hosts. */
final class SshCommandHints {
    private SshCommandHints() {}

    static String buildLoginCommand(
            HostConnectionConfig.SshConnection to, List<HostConnectionConfig.SshConnection> jumps) {
        var jumpList = jumps.stream().map(SshCommandHints::formatJumpHost).collect(Collectors.joining(","));
        return "ssh" + (jumpList.isEmpty() ? "" : " -J " + jumpList) + " -p " + to.port() + " " + to.user() + "@"
                + to.address();
    }

    /** Returns a ProxyCommand option that runs nc on the last jump host, which works without TCP forwarding. */
    static String buildNetcatOption(List<HostConnectionConfig.SshConnection> jumps) {
        return "-o ProxyCommand=\"" + buildLoginCommand(jumps.getLast(), jumps.subList(0, jumps.size() - 1))
                + " nc %h %p\"";
    }

    /** Returns an ssh-keyscan command. It runs on the last jump host, if any, as ssh-keyscan has no proxy support. */
    static String buildKeyscanCommand(
            String host, int port, List<HostConnectionConfig.SshConnection> jumps, Path file) {
        var scan = "ssh-keyscan" + (port == 22 ? " " : " -p " + port + " ") + host + " >> " + file;
        return jumps.isEmpty()
                ? scan
                : buildLoginCommand(jumps.getLast(), jumps.subList(0, jumps.size() - 1)) + " " + scan;
    }

    /** Returns a command that prints the fingerprint of one host key type, as ssh-keygen accepts only one file. */
    static String buildFingerprintCommand(String type) {
        var kind = type.contains("ecdsa") ? "ecdsa" : type.contains("rsa") ? "rsa" : "ed25519";
        return "ssh-keygen -lf /etc/ssh/ssh_host_" + kind + "_key.pub";
    }

    private static String formatJumpHost(HostConnectionConfig.SshConnection host) {
        var address = host.address().contains(":") ? "[" + host.address() + "]" : host.address();
        return host.user() + "@" + address + ":" + host.port();
    }
}
