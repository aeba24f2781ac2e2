package dev.runbook.engine.language;

import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Formats a loaded runbook for golden files. */
final class LoadResultFormatter {
    private final StringBuilder text = new StringBuilder();

    static String format(RunbookLoadResult loaded) {
        return switch (loaded) {
            case RunbookLoadResult.LoadFailure(var problems, var _) -> ProblemFormatter.formatProblems(problems, false);
            case RunbookLoadResult.LoadedRunbook ok -> new LoadResultFormatter().formatRunbook(ok);
        };
    }

    static String format(RunbookLoader.InventoryLoadResult loaded) {
        var all = new LoadResultFormatter();
        all.text.append(ProblemFormatter.formatProblems(loaded.problems(), false));
        all.appendInventory(loaded.inventory(), true);
        return all.text.toString();
    }

    private String formatRunbook(RunbookLoadResult.LoadedRunbook ok) {
        appendLine(0, "runbook: " + ok.runbook().name());
        new TreeMap<>(ok.inputs()).forEach((name, value) -> appendLine(0, "input " + name + " = " + value));
        Map<String, Map<String, Object>> outputs = new HashMap<>();
        for (var step : ok.selectedSteps()) {
            appendLine(0, step.index() + " " + step.name());
            appendLine(
                    1,
                    "hosts " + step.hosts().text() + " -> "
                            + ok.selectHostsOf(step).stream()
                                    .map(InventoryHost::name)
                                    .toList());
            step.id().ifPresent(id -> appendLine(1, "id " + id));
            step.timeout().ifPresent(timeout -> appendLine(1, "timeout " + timeout));
            appendLine(
                    1, "on failure " + step.onFailure() + (step.runOnce() ? ", once" : "") + ", tags " + step.tags());
            for (var host : ok.selectHostsOf(step)) {
                appendStepOnHost(host, step, new ExpressionScope(host, ok.inputs(), outputs, "r1"));
            }
            // Simulate this step's outputs, so that expressions in later steps can refer to them.
            step.id()
                    .ifPresent(id ->
                            outputs.put(id, Map.of("folder", "/var/lib/etcd-" + id, "revision", 42L, "changed", true)));
        }
        appendInventory(ok.inventory(), false);
        if (!ok.warnings().isEmpty()) {
            text.append('\n').append(ProblemFormatter.formatProblems(ok.warnings(), false));
        }
        return text.toString();
    }

    private void appendStepOnHost(InventoryHost host, Step step, ExpressionScope scope) {
        var holds = step.when()
                .map(condition -> condition.evaluate(scope))
                .orElse(new ParameterBindingResult.BoundValue<>(true));
        var description = switch (holds) {
            case ParameterBindingResult.BoundValue<Boolean>(var value)
            when !value -> "skipped: " + step.when().orElseThrow().text();
            case ParameterBindingResult.BoundValue<Boolean>(var value) ->
                formatBound(step.call().bindParameters(scope));
            case ParameterBindingResult.BindFailure<Boolean>(var problems) ->
                "\n" + ProblemFormatter.formatProblems(problems, false);
        };
        appendLine(1, host.name() + ": " + description);
    }

    private static String formatBound(ParameterBindingResult<? extends Record> bound) {
        return switch (bound) {
            case ParameterBindingResult.BoundValue(var value) -> value.toString();
            case ParameterBindingResult.BindFailure(var problems) ->
                "\n" + ProblemFormatter.formatProblems(problems, false);
        };
    }

    private void appendInventory(Inventory inventory, boolean withVariables) {
        inventory.groups().values().stream()
                .filter(group -> !group.hosts().isEmpty())
                .forEach(group -> appendLine(0, "group " + group.name() + " = " + group.hosts()));
        for (var host : inventory.hosts()) {
            appendLine(0, "host " + host.name() + " in " + host.groups());
            switch (host.connectionSettings()) {
                case ConnectionSettingsResult.ValidSettings(var connection, var warnings) -> {
                    // Omit the default SSH client setting, which would otherwise be repeated in most expected-output
                    // files.
                    appendLine(1, connection.toString().replace(", client=BUILT_IN", ""));
                    text.append(withVariables ? ProblemFormatter.formatProblems(warnings, false) : "");
                }
                case ConnectionSettingsResult.InvalidSettings(var problems) ->
                    text.append(ProblemFormatter.formatProblems(problems, false));
            }
            if (withVariables) {
                host.vars()
                        .forEach((name, value) ->
                                appendLine(1, name + " = " + Optional.ofNullable(value.toJavaValue())));
            }
        }
    }

    private void appendLine(int depth, String line) {
        text.append("  ".repeat(depth)).append(line).append('\n');
    }
}
