package dev.runbook.engine.formats.ssh;

import dev.runbook.api.model.SensitiveString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The connection settings of a host, as specified by its inventory. */
public sealed interface HostConnectionConfig {
    /**
     * An SSH connection.
     *
     * @param port the port, from 1 to 65535
     * @param keys the private key files to offer in order, or an empty list for the default keys in {@code ~/.ssh}
     * @param jumps the jump hosts, of which the first is connected to directly
     * @param arguments the arguments that Ansible would pass to {@code ssh}, ending with the host. They are used to
     *     look up the user's SSH configuration, which is ignored if the list is empty.
     */
    record SshConnection(
            String address,
            int port,
            String user,
            List<Path> keys,
            Optional<SensitiveString> keyPassphrase,
            Optional<SensitiveString> password,
            List<SshConnection> jumps,
            PrivilegeEscalation become,
            List<String> arguments,
            SshClientType client)
            implements HostConnectionConfig {
        /** The SSH client, either the built-in client or the system's {@code ssh}. */
        public enum SshClientType {
            BUILT_IN,
            OPENSSH
        }

        /** Creates a connection that ignores the user's SSH configuration. */
        public SshConnection(
                String address,
                int port,
                String user,
                List<Path> keys,
                Optional<SensitiveString> keyPassphrase,
                Optional<SensitiveString> password,
                List<SshConnection> jumps,
                PrivilegeEscalation become) {
            this(address, port, user, keys, keyPassphrase, password, jumps, become, List.of());
        }

        public SshConnection(
                String address,
                int port,
                String user,
                List<Path> keys,
                Optional<SensitiveString> keyPassphrase,
                Optional<SensitiveString> password,
                List<SshConnection> jumps,
                PrivilegeEscalation become,
                List<String> arguments) {
            this(address, port, user, keys, keyPassphrase, password, jumps, become, arguments, SshClientType.BUILT_IN);
        }

        public SshConnection {
            if (port < 1 || port > 65535) {
                throw new IllegalArgumentException("the port must be between 1 and 65535, but is " + port);
            }
            keys = List.copyOf(keys);
            jumps = List.copyOf(jumps);
            arguments = List.copyOf(arguments);
        }

        public SshConnection withPrivilegeEscalation(PrivilegeEscalation other) {
            return new SshConnection(
                    address, port, user, keys, keyPassphrase, password, jumps, other, arguments, client);
        }

        public SshConnection withJumpHosts(List<SshConnection> others) {
            return new SshConnection(
                    address, port, user, keys, keyPassphrase, password, others, become, arguments, client);
        }

        public SshConnection withSshClientType(SshClientType other) {
            return new SshConnection(
                    address, port, user, keys, keyPassphrase, password, jumps, become, arguments, other);
        }
    }

    /** A local connection, which runs commands on the machine that runs runbook. */
    record LocalConnection(PrivilegeEscalation become) implements HostConnectionConfig {}

    record SimulatedConnection() implements HostConnectionConfig {}

    sealed interface PrivilegeEscalation {
        /** Runs commands as the login user. */
        record NoPrivilegeEscalation() implements PrivilegeEscalation {}

        /**
         * Runs commands with sudo. The password is passed only through standard input.
         *
         * @param command the sudo binary and its flags, such as {@code /opt/bin/sudo -H}
         */
        record SudoEscalation(String user, Optional<SensitiveString> password, List<String> command)
                implements PrivilegeEscalation {
            public SudoEscalation {
                command = List.copyOf(command);
            }
        }
    }
}
