package dev.runbook.engine.transport.shell.wire;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.SessionLimitException;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.shell.script.LoginShellCommandBuilder;
import dev.runbook.engine.transport.shell.script.ShellLibrary;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/**
 * Starts a shell with the requested privileges. If sudo needs the login user's password, it is passed only over the
 * shell's input stream.
 */
public record ShellLauncher(String host, String login, PrivilegeEscalation become, ShellSettings settings) {
    private static final String ADD_PASSWORD =
            "provide the password with -K, --become-password-file FILE, --become-password-command COMMAND or"
                    + " RUNBOOK_BECOME_PASSWORD";

    public RemoteShellSession launchShell(HostTransport transport, boolean bulk) throws NodeUnreachableException {
        var reports = new ArrayList<String>();
        boolean usesSudo = become instanceof PrivilegeEscalation.SudoEscalation;
        if (usesSudo) {
            reports.add("rb_report_streams");
        }
        if (usesSudo && !bulk) {
            reports.add("rb_report_sudo_rules");
        }
        // The processes of a local shell do not belong to a connection.
        if (!bulk && transport.findCredentials().isPresent()) {
            reports.add("rb_report_logind_settings");
        }
        var script = bulk
                ? ShellLibrary.buildTransferInitScript(settings, reports)
                : ShellLibrary.buildInitScript(settings, reports);
        return launch(transport, bulk, (shell, deadline) -> prepare(shell, script, deadline));
    }

    /** Starts a shell without our functions. Such a shell only shows that the login and sudo work. */
    RemoteShellSession launchBareShell(HostTransport transport) throws NodeUnreachableException {
        return launch(transport, false, (shell, deadline) -> awaitReady(shell, new SessionLimitsParser(), deadline));
    }

    @FunctionalInterface
    private interface Startup {
        void await(RemoteShellSession shell, Deadline deadline)
                throws ShellDisconnectedException, NodeUnreachableException;
    }

    private RemoteShellSession launch(HostTransport transport, boolean bulk, Startup startup)
            throws NodeUnreachableException {
        var token = NonceGenerator.generate();
        var shell = new RemoteShellSession(
                transport.start(LoginShellCommandBuilder.render(become, token), bulk),
                token,
                NonceGenerator.generate());
        var deadline = Deadline.after(settings.startTimeout());
        try {
            startup.await(shell, deadline);
            return shell;
        } catch (ShellDisconnectedException e) {
            var error = toStartupError(e.getMessage() == null ? "" : e.getMessage(), deadline.isExpired());
            boolean hasExited = shell.hasExited() && !(error instanceof ShellRefusedException);
            shell.close();
            throw hasExited
                    ? new ShellRefusedException(
                            String.valueOf(error.getMessage()), error.advice(), /* concernsPassword= */ false)
                    : error;
        } catch (NodeUnreachableException e) {
            shell.close();
            throw e;
        }
    }

    private void prepare(RemoteShellSession shell, String script, Deadline deadline)
            throws ShellDisconnectedException, NodeUnreachableException {
        var limits = new SessionLimitsParser();
        switch (become) {
            // Without sudo, no password prompt can consume the input, so the helper functions can be sent before the
            // shell is ready.
            case PrivilegeEscalation.NoPrivilegeEscalation() -> {
                initializeShell(shell, script);
                awaitReady(shell, limits, deadline);
            }
            case PrivilegeEscalation.SudoEscalation _ ->
                initializeShell(shell, awaitReady(shell, limits, deadline) + script);
        }
        for (var mark = shell.readNextMarker(deadline);
                !mark.hasType("prepared");
                mark = shell.readNextMarker(deadline)) {
            limits.add(mark);
        }
        shell.setLimits(limits.parse());
    }

    private static void initializeShell(RemoteShellSession shell, String script) {
        shell.sendNonce();
        shell.sendScript(script);
    }

    /** Returns {@link ShellLibrary#renderLoginSetup}, or an empty string without sudo. */
    private String awaitReady(RemoteShellSession shell, SessionLimitsParser limits, Deadline deadline)
            throws ShellDisconnectedException, NodeUnreachableException {
        var sent = false;
        var loginSetup = "";
        while (true) {
            var mark = shell.readNextMarker(deadline);
            limits.add(mark);
            if (mark.hasType(ShellOutputFrameReader.READY)) {
                return loginSetup;
            }
            if (mark.hasType("login")) {
                loginSetup = ShellLibrary.renderLoginSetup(mark.text(), String.join("", mark.arguments()));
            }
            if (mark.hasType("password")) {
                if (sent) {
                    throw createWrongPasswordError();
                }
                sent = true;
                var password = encodePassword();
                shell.writeToStandardInput(password);
            }
        }
    }

    private byte[] encodePassword() throws NodeUnreachableException {
        if (become instanceof PrivilegeEscalation.SudoEscalation sudo
                && sudo.password().isPresent()) {
            return (sudo.password().get().reveal() + "\n").getBytes(StandardCharsets.UTF_8);
        }
        throw createMissingPasswordError();
    }

    private NodeUnreachableException createMissingPasswordError() {
        return new ShellRefusedException(
                "sudo requires a password for " + login + " on " + host + ", but none was provided",
                ADD_PASSWORD,
                /* concernsPassword= */ true);
    }

    private NodeUnreachableException createWrongPasswordError() {
        return new ShellRefusedException(
                "sudo rejected the password for " + login + " on " + host,
                "check the password provided with -K, --become-password-file, --become-password-command,"
                        + " RUNBOOK_BECOME_PASSWORD or ansible_become_password",
                /* concernsPassword= */ true);
    }

    private NodeUnreachableException toStartupError(String output, boolean hasTimedOut) {
        if (output.contains(SessionLimitException.OPENSSH_MESSAGE)) {
            return new SessionLimitException(host);
        }
        if (become instanceof PrivilegeEscalation.SudoEscalation) {
            // Each condition below checks for two error messages: the first is printed by sudo and the second by
            // sudo-rs.
            if (output.contains("incorrect password") || output.contains("incorrect authentication")) {
                return createWrongPasswordError();
            }
            if (output.contains("password is required") || output.contains("authentication is required")) {
                return createMissingPasswordError();
            }
            if (hasTimedOut) {
                // Debian's sudo resolves the hostname before it runs anything (sudoers(5), "fqdn").
                return new NodeUnreachableException(
                        "sudo failed to start a shell on " + host + ": " + output,
                        "run `sudo -v` on the host as the SSH login user. If that is slow, add the current hostname to /etc/hosts, because sudo waits for DNS after a host is renamed");
            }
            return new NodeUnreachableException(
                    "sudo failed to start a shell on " + host + ": " + output,
                    "run `sudo -v` on the host as the SSH login user, and check the sudoers configuration");
        }
        return new NodeUnreachableException(
                "failed to start a shell on " + host + ": " + output,
                "make sure that the login user has a POSIX shell and coreutils; try running `sh -c true` on the host");
    }
}
