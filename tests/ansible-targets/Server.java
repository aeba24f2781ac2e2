import dev.runbook.cli.Main;
import dev.runbook.cli.environment.CommandEnvironment;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Runs one command for each line of JSON on standard input, and prints its exit status. One JVM serves all commands. */
public final class Server {
    public record Request(
            String directory, List<String> arguments, Map<String, String> environment, String log, boolean probes,
            List<String> unreachable) {}

    public static void main(String[] arguments) throws Exception {
        var replies = System.out;
        for (String line; (line = IO.readln()) != null; ) {
            var request = JsonMapper.shared().readValue(line, Request.class);
            System.setProperty("probes", String.valueOf(request.probes()));
            System.setProperty("unreachable", String.join(",", request.unreachable()));
            try (var log = new PrintStream(request.log(), StandardCharsets.UTF_8)) {
                System.setErr(log);
                replies.println(Main.execute(
                        CommandEnvironment.of(
                                request.environment(), Path.of(request.directory()), log, log, Clock.systemUTC()),
                        request.arguments().toArray(String[]::new)));
            }
        }
        System.exit(0);
    }
}
