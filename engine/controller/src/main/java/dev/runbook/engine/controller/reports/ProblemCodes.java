package dev.runbook.engine.controller.reports;

import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/**
 * Loads the descriptions of the problem codes that do not belong to a lint rule. A plugin describes its codes in the
 * UTF-8 resource {@code META-INF/runbook/NAME-codes.properties}, where {@code NAME} is the name of the plugin. Each
 * description is Markdown, and its first sentence is the title.
 */
public final class ProblemCodes {

    private ProblemCodes() {}

    /** Returns the descriptions by code. A plugin cannot replace a description of the engine. */
    public static Properties loadDescriptions(Catalog catalog) {
        var descriptions = new Properties();
        catalog.plugins().forEach(plugin -> load(plugin.getClass(), plugin.name(), descriptions));
        load(ProblemCodes.class, "engine", descriptions);
        return descriptions;
    }

    private static void load(Class<?> owner, String name, Properties descriptions) {
        var resource = "/META-INF/runbook/" + name + "-codes.properties";
        try (var in = owner.getResourceAsStream(resource)) {
            if (in != null) {
                descriptions.load(new InputStreamReader(in, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource " + resource, e);
        }
    }
}
