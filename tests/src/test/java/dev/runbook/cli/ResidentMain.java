package dev.runbook.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.cli.log.DiagnosticLog;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs one command after another, until standard input is closed. Each request and each reply is a line of JSON. The
 * only argument is the directory of the diagnostic log.
 */
public final class ResidentMain {
    public record Request(String directory, List<String> arguments, Map<String, String> environment) {}

    /**
     * The result of a command.
     *
     * @param isReusable false if the command has left a child process or an SSH connection, which could hold a lock
     */
    public record Reply(int exitCode, String stdout, String stderr, boolean isReusable) {}

    private ResidentMain() {}

    public static void main(String[] arguments) throws Throwable {
        DiagnosticLog.enable(Path.of(arguments[0]), /* printsToStandardError= */ false, "resident process");
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var replies = new PrintStream(System.out, true, UTF_8);
        System.setIn(InputStream.nullInputStream());
        for (var line = requests.readLine(); line != null; line = requests.readLine()) {
            var reply = execute(JsonMapper.shared().readValue(line, Request.class));
            replies.println(JsonMapper.shared().writeValueAsString(reply));
        }
        System.exit(0);
    }

    private static Reply execute(Request request) throws Throwable {
        ProcessState.changeDirectory(request.directory());
        ProcessState.replaceEnvironment(request.environment());
        var originalErr = System.err;
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, UTF_8));
        System.setErr(new PrintStream(err, true, UTF_8));
        try {
            int code = Main.executeCommandLine(request.arguments().toArray(String[]::new));
            return new Reply(code, out.toString(UTF_8), err.toString(UTF_8), awaitClosedConnections());
        } finally {
            System.setErr(originalErr);
        }
    }

    private static boolean awaitClosedConnections() throws InterruptedException {
        for (int attempt = 0; attempt < 20; attempt++) {
            if (Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("sshj-Reader"))
                    && ProcessHandle.current().children().findAny().isEmpty()) {
                return true;
            }
            Thread.sleep(100);
        }
        return false;
    }
}
