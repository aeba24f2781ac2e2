package dev.runbook.engine.transport.shell.script;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;

import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import java.util.List;

/**
 * Builds the command that the login shell runs. The command is a single line without embedded single quotes or
 * exclamation marks, so that csh and fish parse it in the same way as sh.
 */
public final class LoginShellCommandBuilder {
    /**
     * The remote command loop. It moves the protocol streams to separate file descriptors, signals readiness, and then
     * runs one script after another. It reads exactly the bytes of each script, because file data may follow on the
     * stream. Each script is evaluated as a whole, so a truncated script lacks its closing brace and has no effect.
     */
    private static final String LOOP = "exec 3<&0 4>&1 </dev/null; rb_umask=$(umask) rb_login_locale=${2-${LC_ALL-}}; "
            + "umask 077; LC_ALL=C; export LC_ALL; "
            + "printf \"\\n%s ready\\n\" \"$1\" >&4; IFS= read -r rb_nonce <&3 || exit 1; "
            + "while read -r rb_length rb_unit <&3; do "
            + "if [ \"$rb_unit\" = lines ]; then rb_read_script_lines \"$rb_length\" <&3; else "
            + "rb_script=$(dd bs=\"$rb_length\" count=1 iflag=fullblock status=none <&3); fi || exit 1; "
            + "eval \"$rb_script\"; done";

    // sudo prints its password prompt verbatim, so the prompt can serve as a marker line in the shell's output. sudo
    // reads the password byte by byte. The locale is set to C because the error messages of sudo are parsed.
    private static final String ARGUMENTS =
            "rb_token=$1 rb_user=$2 rb_loop=$3 rb_locale=${LC_ALL-}; shift 3; LC_ALL=C; export LC_ALL; "
                    // These values travel through the controller, because `pgrep -f` would find PATH in an argument.
                    + "printf \"\\n%s text\\n%s\\n%s login \" \"$rb_token\" \"$PATH\" \"$rb_token\"; umask; "
                    // session.sh explains what these names show.
                    + "printf \"\\n%s text\\n\" \"$rb_token\"; readlink /proc/self/fd/0 /proc/self/fd/1 2>/dev/null; "
                    + "printf \"\\n%s login-streams\\n\" \"$rb_token\"; ";
    private static final String SUDO = ARGUMENTS
            + "exec \"$@\" -S -p \"$(printf \"\\n%s password\\n:\" \"$rb_token\")\" -u \"$rb_user\""
            + " -- sh -c \"$rb_loop\" sh \"$rb_token\" \"$rb_locale\"";
    private static final String SUDO_NON_INTERACTIVE =
            ARGUMENTS + "exec \"$@\" -n -u \"$rb_user\" -- sh -c \"$rb_loop\" sh \"$rb_token\" \"$rb_locale\"";

    private LoginShellCommandBuilder() {}

    public static String render(PrivilegeEscalation become, String token) {
        return ShellQuoter.quoteAll(
                switch (become) {
                    case PrivilegeEscalation.NoPrivilegeEscalation() -> List.of("sh", "-c", LOOP, "sh", token);
                    case PrivilegeEscalation.SudoEscalation(var user, var password, var command) ->
                        concatArguments(
                                List.of(
                                        "sh",
                                        "-c",
                                        password.isPresent() ? SUDO : SUDO_NON_INTERACTIVE,
                                        "sh",
                                        token,
                                        user,
                                        LOOP),
                                command);
                });
    }
}
