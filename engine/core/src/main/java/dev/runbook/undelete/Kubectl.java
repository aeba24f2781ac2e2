package dev.runbook.undelete;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DefaultExecutor;
import org.apache.commons.exec.ExecuteWatchdog;
import org.apache.commons.exec.PumpStreamHandler;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The live cluster through this machine's kubectl, which knows every way in which its user logs in. Objects reach it on its standard
 * input alone.
 *
 * @param options such as {@code --context=prod}
 */
public record Kubectl(List<String> options) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    public Kubectl {
        options = List.copyOf(options);
    }

    /** The same, held to the context of now: another terminal may switch it between a plan and its confirmation. */
    Kubectl pinned() throws UndeleteFailure {
        return new Kubectl(Stream.concat(options.stream(), Stream.of("--context=" + configured("{.current-context}")))
                .toList());
    }

    String cluster() throws UndeleteFailure {
        return configured("{.clusters[0].cluster.server}, context {.current-context}");
    }

    private String configured(String template) throws UndeleteFailure {
        return run(List.of(), Duration.ZERO, "config", "view", "--minify", "-o", "jsonpath=" + template);
    }

    /** Those of them that exist, as they are now, by their names. */
    public Map<String, ApiObject> get(List<ApiObject> objects) throws UndeleteFailure {
        var found = new HashMap<String, ApiObject>();
        if (!objects.isEmpty()) {
            var answer = JSON.readTree(run(
                    objects.stream().map(ApiObject::bare).toList(),
                    Duration.ZERO,
                    "get",
                    "--ignore-not-found",
                    "--show-managed-fields",
                    "-o",
                    "json"));
            for (var each : answer.path("kind").asString("").equals("List") ? answer.path("items") : List.of(answer)) {
                if (each instanceof ObjectNode fields) {
                    var object = new ApiObject(fields);
                    found.put(object.toString(), object);
                }
            }
        }
        return found;
    }

    /** Never by force: what another manager has written meanwhile is a conflict. */
    void apply(List<ApiObject> objects, String manager, boolean dryRun) throws UndeleteFailure {
        if (!objects.isEmpty()) {
            run(
                    objects,
                    Duration.ZERO,
                    "apply",
                    "--server-side",
                    "--field-manager=" + manager,
                    "--dry-run=" + (dryRun ? "server" : "none"));
        }
    }

    /** Frees a volume for a new claim of the same name, unless another claim than this one has it. */
    void release(ApiObject volume, String claim) throws UndeleteFailure {
        var path = "/spec/claimRef/uid";
        var patch = List.of(Map.of("op", "test", "path", path, "value", claim), Map.of("op", "remove", "path", path));
        run(List.of(volume.bare()), Duration.ZERO, "patch", "--type=json", "-p", JSON.writeValueAsString(patch));
    }

    /** Until it does its work; at once for kinds that do not tell that. */
    void await(ApiObject object, Duration patience) throws UndeleteFailure {
        var timeout = "--timeout=" + Math.max(2, patience.toSeconds()) + "s";
        var bare = List.of(object.bare());
        if (object.isDefinition()) {
            run(
                    bare,
                    patience,
                    "wait",
                    "--for=jsonpath={.status.conditions[?(@.type==\"Established\")].status}=True",
                    timeout);
        } else if (object.type().equals("PersistentVolumeClaim")
                && !object.text("/spec/volumeName").isEmpty()) {
            run(bare, patience, "wait", "--for=jsonpath={.status.phase}=Bound", timeout);
        } else if (object.type().matches("(Deployment|StatefulSet|DaemonSet)\\.apps")
                && !object.text("/spec/updateStrategy/type").equals("OnDelete")) {
            run(bare, patience, "rollout", "status", timeout);
        }
    }

    private String run(List<ApiObject> objects, Duration waits, String... arguments) throws UndeleteFailure {
        var command = new CommandLine("kubectl");
        Stream.of(options, List.of(arguments), objects.isEmpty() ? List.<String>of() : List.of("-f", "-"))
                .flatMap(List::stream)
                .forEach(word -> command.addArgument(word, false));
        var input = objects.stream().map(object -> object.fields().toString()).collect(Collectors.joining("\n"));
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var deadline = waits.plusMinutes(2).plusSeconds(objects.size());
        var watchdog = ExecuteWatchdog.builder().setTimeout(deadline).get();
        var executor = DefaultExecutor.builder()
                .setExecuteStreamHandler(new PumpStreamHandler(
                        out, err, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8))))
                .get();
        executor.setWatchdog(watchdog);
        try {
            executor.execute(command);
            return out.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            var said = watchdog.killedProcess()
                    ? "no end within " + deadline.toSeconds() + " s"
                    : masked(err.toString(StandardCharsets.UTF_8).strip(), objects);
            throw said.isEmpty()
                    ? new UndeleteFailure("kubectl cannot be run: " + e.getMessage(), "install it on this machine")
                    : new UndeleteFailure("kubectl " + arguments[0] + ": " + said);
        }
    }

    /** A webhook may quote what it refuses. Lines of kubectl's log repeat its message. */
    private static String masked(String said, List<ApiObject> objects) {
        var text = said.replaceAll("(?m)^[EW]\\d{4} .*\\n", "");
        for (var object : objects) {
            for (var value : object.type().equals("Secret") ? object.fields().path("data") : List.<JsonNode>of()) {
                var encoded = value.asString("");
                if (encoded.length() > 4) {
                    text = text.replace(encoded, "(hidden)")
                            .replace(
                                    new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8),
                                    "(hidden)");
                }
            }
        }
        return text;
    }
}
