package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.json.StoredNames;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ProbeScriptRenderer;
import dev.runbook.engine.transport.shell.script.QueryScriptRenderer;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.kms.KmsPluginProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests the shell calls of actions, probes and queries against {@code rendered.txt} in the package of the subclass.
 * {@link ScriptRenderingTest} covers a capability {@code XCapability} unless its package has an {@code XScriptTest}.
 */
public abstract class ScriptContract {
    /** Returns the records and sealed interfaces that need examples. */
    protected abstract List<Class<?>> storedTypes();

    protected abstract List<Action> actions();

    protected List<Probe> probes() {
        return List.of();
    }

    protected List<HostQuery> queries() {
        return List.of();
    }

    final String renderAllExamples() {
        var text = new StringBuilder();
        var batch = new ActionBatch("r1", 1, 10, actions());
        text.append(BatchScriptRenderer.renderBatchStart(batch, "SESSION", "TOKEN"));
        BatchScriptRenderer.renderActions(batch, new Secrets(Map.of("token", new SensitiveString("s3.cr/et"))))
                .forEach(text::append);
        text.append(BatchScriptRenderer.renderBatchEnd());
        probes().forEach(probe ->
                text.append(BatchScriptRenderer.renderQuery(0, ProbeScriptRenderer.render(probe, Secrets.NONE))));
        queries()
                .forEach(query -> text.append(BatchScriptRenderer.renderQuery(
                        0, QueryScriptRenderer.render(query, Duration.ofSeconds(9), Secrets.NONE))));
        return text.toString();
    }

    @Test
    protected void rendersScriptsThatMatchGoldenFile() throws IOException {
        GoldenFiles.assertMatches(getClass().getPackageName().replace('.', '/') + "/rendered.txt", renderAllExamples());
    }

    @Test
    protected void providesExampleForEveryActionProbeAndQueryType() {
        assertCovered(actions(), Action.class);
        assertCovered(probes(), Probe.class);
        // No list of a plugin's queries exists, because queries are not stored.
        assertCovered(
                queries().stream()
                        .filter(query -> !(query instanceof PluginQuery))
                        .toList(),
                HostQuery.class);
    }

    /** Ignores the open interfaces for plugins, and the actions and probes that have no script. */
    final void assertCovered(List<?> examples, Class<?> family) {
        assertThat(examples.stream().map(Object::getClass).collect(Collectors.toSet()))
                .isEqualTo(storedTypes().stream()
                        .flatMap(listed -> StoredNames.listImplementations(listed).stream())
                        .filter(type -> type.isRecord() && family.isAssignableFrom(type))
                        .filter(type -> type != ControllerEvaluatedAction.LogIn.class && type != KmsPluginProbe.class)
                        .filter(type ->
                                type != Probe.HttpsHealthProbe.class && !SshTunnelProbe.class.isAssignableFrom(type))
                        .collect(Collectors.toSet()));
    }

    @Test
    protected void callsOnlyFunctionsOfOwnScript() {
        var calls = new ArrayList<ShellCall>();
        for (var action : actions()) {
            if (action instanceof PluginAction plugin
                    && plugin.execution(new ActionId("r1", 0, "0")) instanceof ShellCall call) {
                calls.add(call);
            }
        }
        for (var probe : probes()) {
            probe.findShellCall().ifPresent(calls::add);
        }
        for (var query : queries()) {
            if (query instanceof PluginQuery plugin) {
                calls.add(plugin.call());
            }
        }

        for (var call : calls) {
            assertThat(call.script().readText()).contains("\n" + call.function() + "() {");
        }
    }
}
