package dev.runbook.engine.formats.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads the resources that are shipped with the program. */
public final class Resources {
    private Resources() {}

    /** Returns the UTF-8 text of a resource, whose name is relative to the package of {@code owner}. */
    public static String readText(Class<?> owner, String name) {
        try (var resource = Objects.requireNonNull(owner.getResourceAsStream(name), name)) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource " + name, e);
        }
    }
}
