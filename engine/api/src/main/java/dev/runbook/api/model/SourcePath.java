package dev.runbook.api.model;

import java.nio.file.Path;

/**
 * A step parameter for a path whose spelling matters, for example because a trailing slash has a meaning.
 *
 * @param text the value as the runbook writes it
 * @param local the path that the value means on the controller
 */
public record SourcePath(String text, Path local) {}
