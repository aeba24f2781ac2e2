package dev.runbook.api.action;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * A plugin's POSIX shell functions. The engine sends them to a host's shell together with their first call. A script
 * must contain only function definitions. All plugins share one shell, so start each name with the plugin's name.
 * A script that would replace a function of the engine or of another plugin is refused.
 *
 * <p>The function of an action runs in a subshell with {@code set -eu} and umask 077. The action succeeds if the
 * function returns status 0. The function may use the following parts of the engine's library:
 *
 * <ul>
 *   <li>{@code rb_exit_already_done} ends the action successfully, and reports that nothing had to be changed.
 *   <li>{@code rb_refuse MESSAGE} ends the action as failed, and guarantees that nothing was changed.
 *   <li>{@code rb_fail MESSAGE} ends the action as failed, possibly after a partial effect.
 *   <li>{@code rb_run_with_timeout SECONDS PROGRAM ARGUMENT...} runs a program with empty standard input, so that it can be
 *       cancelled. The action fails if the program fails or times out. Keep the timeout within {@link Action#deadline}.
 *   <li>{@code rb_note MESSAGE} adds a message for the user to a successful action.
 *   <li>{@code rb_retain_path PATH} moves a path away instead of deleting it, and prints the new location. The data
 *       stays until the user names the run in {@code runbook runs clean}.
 *   <li>{@code rb_require_parent PATH} enters the directory of a path, and sets {@code $rb_leaf} to the relative name
 *       that the function must use from then on. It refuses a symbolic link that another user has planted.
 *   <li>{@code rb_mark_changed} turns every later refusal of the action into a failure, so that its undo action runs.
 *   <li>{@code $rb_run} is the run's private directory on the host. Before it changes anything, an action records
 *       there what its undo action needs, under the name {@link ActionId#record}. A repeated attempt
 *       must keep an existing record.
 * </ul>
 *
 * <p>A program may keep running in the background after the action. A background subshell delays the next action.
 *
 * <p>All other names that start with {@code rb_}, and the file descriptors 3, 4 and 6 to 9, are reserved for the engine.
 *
 * @param owner the class relative to which the resources are found
 * @param resources the files that make up the script, which are always sent together
 * @param dependencies the scripts whose functions this script calls. Each is sent once per shell, before this script.
 */
public record ShellScript(Class<?> owner, List<String> resources, List<ShellScript> dependencies) {
    public ShellScript {
        resources = List.copyOf(resources);
        dependencies = List.copyOf(dependencies);
    }

    /** Creates a script without dependencies. */
    public ShellScript(Class<?> owner, List<String> resources) {
        this(owner, resources, List.of());
    }

    /** Returns the script that consists of the given resources in the package of a class. */
    public static ShellScript of(Class<?> owner, String... resources) {
        return new ShellScript(owner, List.of(resources));
    }

    /** Returns a copy of this script that may also call the functions of another script. */
    public ShellScript requiring(ShellScript dependency) {
        var all = new ArrayList<>(dependencies);
        all.add(dependency);
        return new ShellScript(owner, resources, all);
    }

    /** Returns this script's direct and indirect dependencies, followed by the script itself. */
    public List<ShellScript> listInLoadOrder() {
        var scripts = new LinkedHashSet<ShellScript>();
        for (var dependency : dependencies) {
            scripts.addAll(dependency.listInLoadOrder());
        }
        scripts.add(this);
        return List.copyOf(scripts);
    }

    public ShellCall call(String function, String... arguments) {
        return call(function, List.of(arguments));
    }

    public ShellCall call(String function, List<String> arguments) {
        return new ShellCall(this, function, arguments, List.of());
    }

    /**
     * Reads the text of the script, without its dependencies.
     *
     * @throws IllegalArgumentException if a resource does not exist
     */
    public String readText() {
        var texts = new ArrayList<String>();
        for (var resource : resources) {
            try (var in = owner.getResourceAsStream(resource)) {
                if (in == null) {
                    throw new IllegalArgumentException(
                            "the shell script " + resource + " is missing from the package " + owner.getPackageName());
                }
                texts.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        // Git may have converted the line endings on the machine that built the plugin.
        return String.join("\n", texts).replace("\r\n", "\n");
    }
}
