package dev.runbook.etcd.cluster.action.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.LoginShellCommandBuilder;
import dev.runbook.engine.transport.shell.script.ProbeScriptRenderer;
import dev.runbook.engine.transport.shell.script.QueryScriptRenderer;
import dev.runbook.engine.transport.shell.script.ShellLibrary;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.action.ControlPlaneQuery;
import dev.runbook.etcd.cluster.shell.ControlPlaneScript;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScriptRenderingTest {
    private static String renderAllExamples() {
        var text = new StringBuilder();
        var batch = new ActionBatch("r1", 1, 10, ScriptExamples.actions());
        text.append(BatchScriptRenderer.renderBatchStart(batch, "SESSION", "TOKEN"));
        BatchScriptRenderer.renderActions(batch, new Secrets(Map.of("token", new SensitiveString("s3.cr/et"))))
                .forEach(text::append);
        text.append(BatchScriptRenderer.renderBatchEnd());
        ScriptExamples.probes()
                .forEach(probe -> text.append(
                        BatchScriptRenderer.renderQuery(0, ProbeScriptRenderer.render(probe, Secrets.NONE))));
        ScriptExamples.queries()
                .forEach(query -> text.append(BatchScriptRenderer.renderQuery(
                        0, QueryScriptRenderer.render(query, Duration.ofSeconds(9), Secrets.NONE))));
        return text.toString();
    }

    @Test
    void rendersScriptsThatMatchGoldenFile() throws IOException {
        GoldenFiles.assertMatches("script/rendered.txt", renderAllExamples());
    }

    @Test
    void providesExampleForEveryActionProbeAndQueryType() {
        assertCovered(ScriptExamples.actions(), Action.class, ControlPlaneAction.class);
        assertCovered(
                ScriptExamples.actions().stream()
                        .flatMap(action ->
                                action instanceof PathAction change ? Stream.of(change.goal()) : Stream.empty())
                        .toList(),
                PathAction.Goal.class);
        assertCovered(ScriptExamples.probes(), Probe.class, ControlPlaneProbe.ShellProbe.class);
        assertCovered(ScriptExamples.queries(), HostQuery.class, ControlPlaneQuery.class);
    }

    /** Ignores the open interfaces for plugins, and the only general probe that has no script. */
    private static void assertCovered(List<?> examples, Class<?>... families) {
        assertThat(examples.stream().map(Object::getClass).collect(Collectors.toSet()))
                .isEqualTo(Stream.of(families)
                        .flatMap(ScriptRenderingTest::concreteSubtypes)
                        .filter(type -> type.isRecord() && type != Probe.HttpsHealthProbe.class)
                        .collect(Collectors.toSet()));
    }

    private static Stream<Class<?>> concreteSubtypes(Class<?> family) {
        return family.isSealed()
                ? Arrays.stream(family.getPermittedSubclasses()).flatMap(ScriptRenderingTest::concreteSubtypes)
                : Stream.of(family);
    }

    @Test
    void rendersScriptsThatPassShellcheck() throws Exception {
        LocalBinaries.require("shellcheck");
        var script = "#!/bin/sh\nrb_nonce=\n" + ShellLibrary.buildInitScript(ShellSettings.defaults()) + "\n"
                + ControlPlaneScript.SCRIPT.readText() + renderAllExamples();
        var process = new ProcessBuilder("shellcheck", "-s", "sh", "-")
                .redirectErrorStream(true)
                .start();
        try (var in = process.getOutputStream()) {
            in.write(script.getBytes(StandardCharsets.UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void rendersLoginCommandThatAnyShellCanParse() {
        var sudo = LoginShellCommandBuilder.render(
                new PrivilegeEscalation.SudoEscalation(
                        "root", Optional.of(new SensitiveString("hunter2")), List.of("sudo")),
                "TOKEN");
        assertThat(sudo).doesNotContain("\n", "!", "hunter2", "'\\''");
        assertThat(LoginShellCommandBuilder.render(new PrivilegeEscalation.NoPrivilegeEscalation(), "TOKEN"))
                .doesNotContain("\n", "!", "'\\''");
    }
}
