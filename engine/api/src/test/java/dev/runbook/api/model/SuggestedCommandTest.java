package dev.runbook.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SuggestedCommand.Invocation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuggestedCommandTest {
    private static final Invocation INVOCATION = new Invocation(
            List.of("/a.jar"), List.of("hosts.yml", "my groups.yml"), List.of("--known-hosts", "my $hosts"));

    @ParameterizedTest
    @ValueSource(strings = {"resume r1", "plan x", "runs --from-node a", "runs clean r1", "snapshot diff a --live"})
    void addsConnectionOptionsToCommandThatConnects(String arguments) {
        assertThat(SuggestedCommand.of(arguments.split(" ")).format(INVOCATION))
                .isEqualTo("runbook --plugin /a.jar " + arguments + " --known-hosts 'my $hosts'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"runs", "runs watch r1", "plan show saved", "validate x"})
    void addsOnlyPluginsToOtherCommands(String arguments) {
        assertThat(SuggestedCommand.of(arguments.split(" ")).format(INVOCATION))
                .isEqualTo("runbook --plugin /a.jar " + arguments);
    }

    @Test
    void usesInvocationOfItsCommandOnNewAndOnPooledThreads() {
        var hint = SuggestedCommand.of("runs");
        try (var pool = Executors.newSingleThreadExecutor()) {
            // The thread of the pool starts during another command.
            var other = Invocation.NONE.run(
                    () -> CompletableFuture.supplyAsync(hint::toString, pool).join());
            var pooled = INVOCATION.run(() -> CompletableFuture.supplyAsync(Invocation.propagate(hint::toString), pool)
                    .join());
            var started = INVOCATION.run(() -> CompletableFuture.supplyAsync(hint::toString, Thread::startVirtualThread)
                    .join());

            assertThat(List.of(pooled, started)).containsOnly("runbook --plugin /a.jar runs");
            assertThat(List.of(other, hint.toString())).containsOnly("runbook runs");
        }
    }

    @Test
    void insertsOptionsOnceAtTheirPositions() {
        var command = SuggestedCommand.of("doctor")
                .withInventory()
                .withConnectionOptions()
                .with("--watch");

        assertThat(command.format(INVOCATION))
                .isEqualTo(
                        "runbook --plugin /a.jar doctor -i hosts.yml -i 'my groups.yml' --known-hosts 'my $hosts' --watch");
        assertThat(command.format(Invocation.NONE)).isEqualTo("runbook doctor -i INVENTORY --watch");
    }

    @Test
    void omitsSavedOptionsOnlyFromCommandsThatUseSavedInventory() {
        var invocation = new Invocation(
                List.of(),
                List.of("saved.yml"),
                List.of("--private-key", "key", "-K"),
                Map.of("saved.yml", List.of("-K"), "r1", List.of("-K")),
                List.of());

        assertThat(SuggestedCommand.apply("rejoin").format(invocation))
                .isEqualTo("runbook apply rejoin -i saved.yml -K");
        assertThat(SuggestedCommand.of("resume", "r1").format(invocation)).isEqualTo("runbook resume r1 -K");
        for (var other : List.of(
                "resume r2",
                "resume r1 -i other.yml",
                "doctor -i other.yml -i saved.yml",
                "doctor -i saved.yml --backups STORE",
                "apply restore -i saved.yml -e snapshot=BACKUPS")) {
            assertThat(SuggestedCommand.of(other.split(" ")).format(invocation)).endsWith(" --private-key key -K");
        }
    }

    @Test
    void keepsArgumentsThatLookLikePlaceholdersOrShellSyntax() {
        var command = SuggestedCommand.of("validate", "-i", "INVENTORY").withInputs("a=it's $b");

        assertThat(CommandText.splitCommandLine(command.format(INVOCATION)))
                .endsWith("validate", "-i", "INVENTORY", "-e", "a=it's $b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow=a,b", "allow=[\"a\", 'b']"})
    void repeatsCommandWithOtherInputsAndKeepsAcceptedCodes(String accepted) {
        var arguments = List.of("apply", "restore", "-e", accepted, "-e", "snapshot=old", "-i", "x", "-y");
        var invocation = new Invocation(List.of(), List.of("x"), List.of("-K"), Map.of(), arguments);

        assertThat(invocation.run(() -> SuggestedCommand.repeatWith("allow=c", "snapshot=my new")
                        .toString()))
                .isEqualTo("runbook apply restore -i x -y -e allow=a,b,c -e 'snapshot=my new' -K");
        assertThat(SuggestedCommand.repeatWith("until=latest"))
                .hasToString("runbook apply RUNBOOK -i INVENTORY -e until=latest");
    }
}
