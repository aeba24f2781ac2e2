package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.local.LocalShellTestBase;
import dev.runbook.engine.transport.shell.script.PluginScriptLoader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PluginScriptTest extends LocalShellTestBase {
    private static final ShellScript SCRIPT = ShellScript.of(PluginScriptTest.class, "sample-plugin.sh");
    private static final ShellScript BROKEN = ShellScript.of(PluginScriptTest.class, "syntax-error.txt");
    private static final SecretText TOKEN = new SecretText(List.of(new SecretText.SecretTextPart("token", true)));

    @StoredName("sample.action")
    private record SampleAction(Execution how, Duration deadline) implements PluginAction {
        SampleAction(Execution how) {
            this(how, Duration.ofSeconds(30));
        }

        @Override
        public Execution execution(ActionId id) {
            return how;
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String describe() {
            return "run the sample";
        }

        /** Returns no undo, because the sample is not undone. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }
    }

    private record SampleProbe(Evaluation evaluation) implements PluginProbe {
        @Override
        public ProbeResult simulate(SimulatedHost host) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String describe() {
            return "the sample holds";
        }
    }

    private ShellCall write(String name) {
        return SCRIPT.call("sample_write", directory() + "/" + name, NAME_WITH_SPECIAL_CHARACTERS);
    }

    @Test
    void runsActionsAndProbes() throws Exception {
        var probe = new SampleProbe(SCRIPT.call("sample_exists", directory() + "/a"));
        assertThat(node.evaluateProbe(probe, TIMEOUT)).isInstanceOf(ProbeResult.ProbeFailure.class);
        assertDone(new SampleAction(write("a")), new WaitForProbeAction(probe, TIMEOUT, ActionExecutionPhase.FORWARD));
        assertAlreadyDone(new SampleAction(write("a")));
        assertThat(temporary.resolve("a")).hasContent(NAME_WITH_SPECIAL_CHARACTERS);
    }

    @Test
    void sendsScriptOnlyOnce() {
        var loader = new PluginScriptLoader();
        loader.require(write("a"));
        assertThat(loader.takeDefinitions()).contains("sample_write()");
        loader.require(write("b"));
        assertThat(loader.takeDefinitions()).isEmpty();
    }

    @Test
    void sendsScriptAgainAfterReconnecting() {
        assertThat(execute(new SampleAction(SCRIPT.call("sample_kill_shell"))).getFirst())
                .isInstanceOf(ActionResult.UnknownOutcomeResult.class);
        assertDone(new SampleAction(write("a")));
    }

    @Test
    void refusesUnusableScriptAndKeepsShell() {
        assertRefused(
                new SampleAction(BROKEN.call("broken_write")), "syntax-error.txt cannot be loaded", "yntax error");
        assertRefused(new SampleAction(SCRIPT.call("sample_typo")), "does not define the function sample_typo");
        assertRefused(new SampleAction(ShellScript.of(getClass(), "absent.sh").call("any")), "absent.sh is missing");
        assertDone(new SampleAction(write("a")));
    }

    @Test
    void sendsDependencyOnceWithScriptThatRequiresIt() {
        var dependent = ShellScript.of(PluginScriptLoader.class).requiring(SCRIPT);
        var loader = new PluginScriptLoader();

        loader.require(dependent.call("sample_write"));
        assertThat(loader.takeDefinitions()).containsOnlyOnce("sample_write()");
        loader.require(write("a"));
        assertThat(loader.takeDefinitions()).doesNotContain("sample_write()");
    }

    @Test
    void refusesCallWhoseDependencyCannotBeLoaded() {
        var call = SCRIPT.requiring(BROKEN).call("sample_write", write("a").arguments());

        assertRefused(new SampleAction(call), "syntax-error.txt cannot be loaded");
    }

    /** See ansible/ansible#68694 and #25892. */
    @Test
    void refusesScriptThatReplacesFunctionOfEngineOrOtherPlugin() {
        var other = ShellScript.of(PluginScriptLoader.class, "/dev/runbook/engine/transport/shell/sample-plugin.sh");
        assertDone(new SampleAction(write("a")));
        assertRefused(
                new SampleAction(other.call("sample_write")),
                "sample_write, which belongs to " + getClass().getName());
        assertRefused(
                new SampleAction(ShellScript.of(getClass(), "reserved-name.sh").call("rb_fail")),
                "belongs to the engine");
        assertDone(new SampleAction(write("b")));
    }

    /** See ansible/ansible#8163. */
    @Test
    void continuesAfterActionHasStartedDaemon() throws Exception {
        assertDone(new SampleAction(SCRIPT.call("sample_start_daemon", directory() + "/pid")));
        var daemon = ProcessHandle.of(Long.parseLong(Files.readString(temporary.resolve("pid"))))
                .orElseThrow();
        try {
            assertDone(new SampleAction(write("a")));
            assertThat(daemon.isAlive()).isTrue();
        } finally {
            daemon.destroy();
        }
    }

    @Test
    void passesAndMasksSecrets() {
        var action =
                new SampleAction(SCRIPT.call("sample_write", directory() + "/a").withSecret(TOKEN));
        assertThat(action.streamSecretNames()).containsExactly("token");
        assertRefused(action, "secret input token is not set");
        node.setSecrets(new Secrets(Map.of("token", new SensitiveString("it's secret"))));
        assertDone(action);
        assertThat(temporary.resolve("a")).hasContent("it's secret");
        assertRefused(
                new SampleAction(SCRIPT.call("sample_refuse").withSecret(TOKEN)), "rejected " + SecretMasker.MASK);
    }

    @Test
    void letsControllerTaskChangeHostOnlyWithLock() throws Exception {
        var action = new SampleAction((Execution.ControllerTask)
                context -> context.finishOnHost(write(context.host().name())));
        assertDone(action);
        assertThat(temporary.resolve("host1")).exists();
        node.releaseLock(claim(1, "me@here"));
        assertFenced(action, "does not hold the lock");
    }

    @Test
    void reportsExceptionOfControllerTaskAsFailedAction() {
        var action = new SampleAction((Execution.ControllerTask) _ -> {
            throw new IllegalStateException("defect");
        });

        assertThat(execute(action).getFirst())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("IllegalStateException: defect"));
    }

    /** See hashicorp/terraform#36695. */
    @Test
    void interruptsTaskThatIgnoresCancellation() {
        var interrupted = new AtomicBoolean();
        Execution.ControllerTask task = _ -> {
            node.cancel();
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            interrupted.set(true);
            throw new IllegalStateException("interrupted");
        };

        assertCancelled(task);
        TestWaits.waitUntil(interrupted::get);
        assertDone(new SampleAction(write("a")));
    }

    @Test
    void abandonsTaskThatIgnoresInterruptAndKeepsItFromHost() {
        var release = new CompletableFuture<Boolean>();
        var attempts = new CompletableFuture<List<Throwable>>();
        Execution.ControllerTask task = context -> {
            node.cancel();
            release.join();
            attempts.complete(Arrays.asList(
                    catchThrowable(() -> context.finishOnHost(write("late"))),
                    catchThrowable(() -> node.query(List.of(new HostQuery.FileStatQuery("/")), TIMEOUT))));
            throw new IllegalStateException("late");
        };

        assertCancelled(task);
        release.complete(true);

        assertThat(attempts.join())
                .hasExactlyElementsOfTypes(CancellationException.class, NodeUnreachableException.class);
        assertDone(new SampleAction(write("a")));
        assertThat(temporary.resolve("late")).doesNotExist();
    }

    private void assertCancelled(Execution.ControllerTask task) {
        assertThat(execute(new SampleAction(task, Duration.ofHours(1))).getFirst())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).isEqualTo("cancelled"));
    }
}
