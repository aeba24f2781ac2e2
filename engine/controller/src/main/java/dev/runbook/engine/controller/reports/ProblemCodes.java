package dev.runbook.engine.controller.reports;

import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Properties;

/**
 * Loads the descriptions of the problem codes that do not belong to a lint rule. A plugin describes its codes in the
 * UTF-8 resource {@code META-INF/runbook/NAME-codes.properties}, where {@code NAME} is the name of the plugin. A
 * large plugin can move descriptions to a resource with the same file name in the package of a step type. Each
 * description is Markdown, and its first sentence is the title.
 */
public final class ProblemCodes {

    private static final String DIRECTORY = "/META-INF/runbook/";
    private static final String SUFFIX = "-codes.properties";

    private ProblemCodes() {}

    /** Returns the descriptions by code. A plugin cannot replace a description of the engine. */
    public static Properties loadDescriptions(Catalog catalog) {
        var descriptions = new Properties();
        for (var plugin : catalog.plugins()) {
            var fileName = plugin.name() + SUFFIX;
            load(plugin.getClass(), DIRECTORY + fileName, descriptions);
            var packages = new HashSet<String>();
            for (var step : plugin.steps()) {
                if (packages.add(step.getClass().getPackageName())) {
                    load(step.getClass(), fileName, descriptions);
                }
            }
        }
        load(ProblemCodes.class, DIRECTORY + "engine" + SUFFIX, descriptions);
        return descriptions;
    }

    private static void load(Class<?> owner, String resource, Properties descriptions) {
        try (var in = owner.getResourceAsStream(resource)) {
            if (in != null) {
                descriptions.load(new InputStreamReader(in, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource " + resource, e);
        }
    }
}
