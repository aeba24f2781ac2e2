package dev.runbook.cli.doctor;

import dev.runbook.cli.testing.CliResult;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The output of {@code runbook doctor --json}.
 *
 * @param status the status of the verdict, or an empty string if the command printed no verdict
 */
public record JsonDiagnosis(CliResult result, String status, List<RootCause> causes) {
    /** A cause, whose text consists of the summary and the evidence. */
    public record RootCause(String kind, boolean isError, List<String> hosts, String text, List<Advice> steps) {}

    /** A suggested step. The script is empty if the step has no commands. */
    public record Advice(String description, String script, String cost, boolean isMarkedAsLosingData) {
        private static final Pattern DESTRUCTIVE = Pattern.compile("apply restore|kubeadm reset|\\brm .*/var/lib/etcd");
        private static final Pattern DENIAL = Pattern.compile("\\b(no|nothing|without)\\b[^,;]*");
        private static final Pattern LOSS = Pattern.compile("\\b(loss|lost|loses?|discard(s|ed))\\b");

        boolean isDataLossStated() {
            return LOSS.matcher(DENIAL.matcher(cost).replaceAll("")).find();
        }

        boolean canLoseData() {
            return isMarkedAsLosingData
                    || isDataLossStated()
                    || DESTRUCTIVE.matcher(script).find();
        }

        public boolean isRepair() {
            return !script.isEmpty() && !cost.contains("changes nothing");
        }
    }

    static JsonDiagnosis obtain(Operator operator) {
        var arguments = new ArrayList<>(List.of("doctor", "--json", "--duration", "0s"));
        arguments.addAll(operator.cluster().connectionArguments(operator.login()));
        return parse(operator.program().run(arguments));
    }

    public static JsonDiagnosis parse(CliResult result) {
        return new JsonDiagnosis(
                result,
                selectLines(result, "verdict")
                        .map(line -> line.required("status").asString())
                        .findFirst()
                        .orElse(""),
                selectLines(result, "root-cause").map(JsonDiagnosis::parseCause).toList());
    }

    private static Stream<JsonNode> selectLines(CliResult result, String type) {
        return result.stdout()
                .lines()
                .map(line -> JsonMapper.shared().readTree(line))
                .filter(line -> line.required("type").asString().equals(type));
    }

    private static RootCause parseCause(JsonNode line) {
        return new RootCause(
                line.required("kind").asString(),
                !line.required("warning").asBoolean(),
                listStrings(line.path("hosts")),
                line.required("summary").asString() + "\n" + String.join("\n", listStrings(line.path("evidence"))),
                line.required("steps")
                        .valueStream()
                        .map(step -> new Advice(
                                step.required("description").asString(),
                                String.join("\n", listStrings(step.required("commands"))),
                                step.required("cost").asString(),
                                step.required("losesData").asBoolean()))
                        .toList());
    }

    private static List<String> listStrings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    /** Returns whether the verdict says that everything works now, with or without a warning about the future. */
    public boolean isHealthy() {
        return status.equals("healthy") || status.equals("at-risk");
    }

    /** Returns whether any step of any cause can lose data, including the alternatives. */
    boolean canLoseData() {
        return causes.stream().flatMap(cause -> cause.steps().stream()).anyMatch(Advice::canLoseData);
    }

    /** Returns the output without the list of all certificates. */
    @Override
    public String toString() {
        return result.toString().replaceAll("(?m)^.*\"type\":\"certificate\".*\n", "");
    }
}
