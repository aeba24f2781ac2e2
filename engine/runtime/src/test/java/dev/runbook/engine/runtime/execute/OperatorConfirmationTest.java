package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a run continues after a prompt only if the operator confirms. */
@Tag("root")
class OperatorConfirmationTest extends TwoHostsFixture {
    private RunOutcome applyWithPrompt(String timeout, ConfirmationPrompter operator) throws IOException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: Ask, timeout: %s, confirm: {question: "Really?"}}
              - {name: Commit, commit: }
            """.formatted(timeout), a, b);
        return run.newController().withOperator(operator).apply();
    }

    private void assertRolledBackAsUnconfirmed(RunOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.RolledBackOutcome.class,
                        rolledBack -> assertThat(rolledBack.cause())
                                .isEqualTo(new RunEvent.StopCause.StopRequested("step 2 (Ask) was not confirmed")));
        assertAllRolledBack();
    }

    @Test
    void promptsOnceForAllHostsAndContinuesWhenOperatorConfirms() throws IOException {
        var prompts = new ArrayList<String>();
        var outcome = applyWithPrompt("15m", question -> {
            prompts.add(question.text());
            return CompletableFuture.completedFuture(true);
        });
        assertThat(outcome).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(prompts).containsExactly("Really?");
        assertCreatedOnAllHosts("one");
    }

    @Test
    void rollsBackWhenOperatorDeclines() throws IOException {
        assertRolledBackAsUnconfirmed(applyWithPrompt("15m", _ -> CompletableFuture.completedFuture(false)));
    }

    @Test
    void rollsBackWhenPromptTimesOut() throws IOException {
        assertRolledBackAsUnconfirmed(applyWithPrompt("50ms", _ -> new CompletableFuture<>()));
    }
}
