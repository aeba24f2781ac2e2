package dev.runbook.engine.transport.shell.script;

import java.util.List;

/**
 * Builds a command that relays bytes between its standard streams and a TCP address on the host, for use when sshd
 * forbids port forwarding. The command needs no privileges. As in {@link LoginShellCommandBuilder}, it is a single line
 * without single quotes or exclamation marks, so that any login shell can parse it.
 *
 * <p>Before relaying data, the command prints a line with the token and {@code relay}, or with {@code none} if no
 * suitable tool is installed.
 */
public final class TcpRelayCommandBuilder {
    /**
     * The script that selects a TCP relay tool, trying the most common first. Only bash and python3 report whether the
     * connection succeeded.
     */
    private static final String SELECT_RELAY =
            "if command -v bash >/dev/null 2>&1; then exec bash -c \"$4\" bash \"$1\" \"$2\" \"$3\"; fi; if command -v"
                    + " python3 >/dev/null 2>&1; then exec python3 -c \"$5\" \"$1\" \"$2\" \"$3\"; fi; if command -v"
                    + " socat >/dev/null 2>&1; then case $1 in *:*) rb_host=\"[$1]\" ;; *) rb_host=$1 ;; esac; printf"
                    + " \"\\n%s relay\\n"
                    + "\" \"$3\"; exec socat - \"TCP:$rb_host:$2\"; fi; if command -v nc >/dev/null 2>&1; then printf"
                    + " \"\\n"
                    + "%s relay\\n"
                    + "\" \"$3\"; exec nc \"$1\" \"$2\"; fi; if command -v busybox >/dev/null 2>&1; then printf \"\\n"
                    + "%s relay\\n"
                    + "\" \"$3\"; exec busybox nc \"$1\" \"$2\"; fi; printf \"\\n"
                    + "%s none\\n"
                    + "\" \"$3\"";

    /**
     * The bash script that relays TCP data and exits when either side closes. Only the reader process holds standard
     * output open, so the writer process kills the reader when standard input ends.
     */
    private static final String BASH = "exec 3<>\"/dev/tcp/$1/$2\" 4<&0 || exit 1; printf \"\\n"
            + "%s relay\\n"
            + "\" \"$3\"; cat <&3 & rb_reader=$(jobs -p); (cat <&4 >&3; kill \"$rb_reader\") >/dev/null 2>&1 &"
            + " wait \"$rb_reader\"";

    private static final String PYTHON = "import os,socket,sys,threading;"
            + "s=socket.create_connection((sys.argv[1],int(sys.argv[2])));"
            + "os.write(1,(\"\\n%s relay\\n\"%sys.argv[3]).encode());"
            + "threading.Thread(target=lambda:([os.write(1,d) for d in iter(lambda:s.recv(65536),b\"\")],os._exit(0)),"
            + "daemon=True).start();"
            + "[s.sendall(d) for d in iter(lambda:os.read(0,65536),b\"\")];os._exit(0)";

    private TcpRelayCommandBuilder() {}

    /** Returns the command line of the TCP relay. The alphanumeric token identifies the status line in its output. */
    public static String render(String host, int port, String token) {
        return ShellQuoter.quoteAll(
                List.of("sh", "-c", SELECT_RELAY, "sh", host, Integer.toString(port), token, BASH, PYTHON));
    }
}
