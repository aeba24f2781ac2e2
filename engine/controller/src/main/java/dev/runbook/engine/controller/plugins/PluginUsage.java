package dev.runbook.engine.controller.plugins;

import dev.runbook.api.Plugin;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.JournalCodec;
import dev.runbook.engine.runtime.plan.Plan;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes sure that a run which uses external plugins can be recovered. Plugins on the engine's own class path are part of
 * the program, so the journal format covers them.
 */
public final class PluginUsage {
    private PluginUsage() {}

    /** Returns the versions of the external plugins whose step types a plan uses, by name, or empty if there is none. */
    public static Optional<SortedMap<String, String>> listExternalPlugins(Plan plan, Catalog catalog) {
        SortedMap<String, String> versions = new TreeMap<>();
        plan.steps().stream()
                .flatMap(step -> catalog.findProvider(step.type()).stream())
                .filter(PluginUsage::isExternal)
                .forEach(plugin -> versions.put(plugin.name(), plugin.version()));
        return versions.isEmpty() ? Optional.empty() : Optional.of(versions);
    }

    /** Throws if a journal could not give back an action of an external step type, which only a recovery would notice. */
    public static void requireReadableActions(Plan plan, Catalog catalog) throws UsageException {
        for (var step : plan.steps()) {
            var plugin = catalog.findProvider(step.type()).filter(PluginUsage::isExternal);
            var problem = plugin.flatMap(_ -> step.streamActions()
                    .flatMap(action -> JournalCodec.findStorageProblem(action).stream())
                    .findFirst());
            if (problem.isPresent()) {
                throw new UsageException(
                        "step \"" + step.name() + "\" could not be resumed or rolled back after a crash, because "
                                + problem.get() + "; report this to the author of the plugin "
                                + plugin.orElseThrow().name());
            }
        }
    }

    private static boolean isExternal(Plugin plugin) {
        return PluginLoader.isFromPluginJar(plugin.getClass());
    }
}
