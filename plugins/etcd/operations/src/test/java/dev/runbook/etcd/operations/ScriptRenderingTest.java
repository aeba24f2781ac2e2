package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.shell.script.LoginShellCommandBuilder;
import dev.runbook.engine.transport.shell.script.ShellLibrary;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScriptRenderingTest extends ScriptContract {
    private static final String DEFINITION = "(?m)^(\\w+)\\(\\) [{(]";

    @Override
    protected List<Class<?>> storedTypes() {
        var types = new ArrayList<Class<?>>(List.of(Action.class, PathAction.Goal.class, Probe.class, HostQuery.class));
        for (var capability : EtcdPlugin.CAPABILITIES) {
            var ownTest = capability.getClass().getSimpleName().replace("Capability", "ScriptTest.class");
            if (capability.getClass().getResource(ownTest) == null) {
                types.addAll(capability.storedTypes());
            }
        }
        return types;
    }

    @Override
    protected List<Action> actions() {
        return ScriptExamples.actions();
    }

    @Override
    protected List<Probe> probes() {
        return ScriptExamples.probes();
    }

    @Override
    protected List<HostQuery> queries() {
        return ScriptExamples.queries();
    }

    @Test
    void providesExampleForEveryGoalOfPathAction() {
        assertCovered(
                ScriptExamples.actions().stream()
                        .flatMap(action ->
                                action instanceof PathAction change ? Stream.of(change.goal()) : Stream.empty())
                        .toList(),
                PathAction.Goal.class);
    }

    /** A shell may receive any script first, so a script cannot rely on another one that it does not require. */
    @Test
    void loadsEveryFunctionThatScriptUses() throws Exception {
        var scripts = findPluginScripts();
        var pluginFunctions = findNames(DEFINITION, readAll(scripts));

        assertThat(pluginFunctions).contains("rb_run_tool", "rb_restore_data").doesNotHaveDuplicates();
        for (var script : scripts) {
            var used = new ArrayList<>(findNames("(\\w+)", script.readText().replaceAll("(?m)^ *#.*", "")));
            used.retainAll(pluginFunctions);
            assertThat(used)
                    .as("functions in %s", script.resources())
                    .isSubsetOf(findNames(DEFINITION, readAll(script.listInLoadOrder())));
        }
    }

    private static List<String> findNames(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static String readAll(List<ShellScript> scripts) {
        return scripts.stream().map(ShellScript::readText).collect(Collectors.joining("\n"));
    }

    /** Returns the script constants of all packages of the plugin that contain a shell file. */
    private static List<ShellScript> findPluginScripts() throws IOException, IllegalAccessException {
        var classPath = ClassPath.from(EtcdPlugin.class.getClassLoader());
        var packages = new TreeSet<String>();
        for (var resource : classPath.getResources()) {
            var name = resource.getResourceName();
            if (name.startsWith("dev/runbook/etcd/") && name.endsWith(".sh")) {
                packages.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.'));
            }
        }
        var scripts = new ArrayList<ShellScript>();
        for (var name : packages) {
            for (var type : classPath.getTopLevelClasses(name)) {
                for (var field : type.load().getDeclaredFields()) {
                    if (field.getType() == ShellScript.class && Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        scripts.add((ShellScript) field.get(null));
                    }
                }
            }
        }
        return scripts;
    }

    @Test
    void rendersScriptsThatPassShellcheck() throws Exception {
        LocalBinaries.require("shellcheck");
        var script = "#!/bin/sh\nrb_nonce=\n" + ShellLibrary.buildInitScript(ShellSettings.defaults()) + "\n"
                + readAll(findPluginScripts()) + renderAllExamples();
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
