package dev.runbook.cli;

import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.TestClusterNode;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A real fault that a test injects on one host during a restore.
 *
 * @param title a description of the fault
 * @param runbook modifies the shipped runbook, for example to shorten a timeout or add a step that injects the fault
 * @param prepare modifies the host before the run
 * @param repair reverts changes on the host that the run is not responsible for rolling back
 * @param step the step that is expected to fail
 * @param expectedOutput the strings that the final output must contain
 */
public record InjectedFault(
        String title,
        UnaryOperator<RunbookText> runbook,
        String host,
        Consumer<TestClusterNode> prepare,
        Consumer<TestClusterNode> repair,
        String step,
        List<String> expectedOutput) {

    /** Creates a fault that is injected by an extra runbook step, which is declared read-only. */
    public static InjectedFault inStep(
            String title, String host, String beforeStep, String script, String step, String... expectedOutput) {
        return new InjectedFault(
                title,
                text -> text.insertBefore(beforeStep, injectionStep(host, script)),
                host,
                _ -> {},
                _ -> {},
                step,
                List.of(expectedOutput));
    }

    public InjectedFault withTimeout(String limitedStep, String limit) {
        return withRunbook(text -> text.withTimeout(limitedStep, limit));
    }

    public InjectedFault withRunbook(UnaryOperator<RunbookText> change) {
        return new InjectedFault(
                title, text -> change.apply(runbook.apply(text)), host, prepare, repair, step, expectedOutput);
    }

    /** Injects the fault into the textbook restore instead of the shipped restore. */
    public InjectedFault inTextbookRestore() {
        return new InjectedFault(
                title, _ -> runbook.apply(RunbookText.textbookRestore()), host, prepare, repair, step, expectedOutput);
    }

    public InjectedFault withSetupScript(String script) {
        return new InjectedFault(title, runbook, host, scriptRunner(script), repair, step, expectedOutput);
    }

    public InjectedFault withRepairScript(String script) {
        return new InjectedFault(title, runbook, host, prepare, scriptRunner(script), step, expectedOutput);
    }

    private static Consumer<TestClusterNode> scriptRunner(String script) {
        return node -> node.exec("set -eu; " + script).requireSuccess("'" + script + "' on " + node.name());
    }

    public static final String INJECTION = "Inject a fault";

    static String injectionStep(String host, String script) {
        return """
            - name: %s
              command:
                argv: [sh, -c, "%s"]
                read_only: true
              when: inventory_hostname == "%s"
            """.formatted(INJECTION, script.replace("\\", "\\\\").replace("\"", "\\\""), host);
    }

    @Override
    public String toString() {
        return title;
    }
}
