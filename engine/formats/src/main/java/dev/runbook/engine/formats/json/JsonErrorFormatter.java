package dev.runbook.engine.formats.json;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;

/** Formats JSON parse errors as single-line messages. */
public final class JsonErrorFormatter {
    private JsonErrorFormatter() {}

    /** Returns a JSON error message with its line and column or, if those are unknown, its path in the document. */
    public static String formatErrorMessage(JacksonException exception) {
        // Drop the end of Jackson's error message, which mentions internal settings and classes.
        var message = String.valueOf(exception.getOriginalMessage()).split(" \\((?:index|class|for|start) |; `", 2)[0];
        var location = exception.getLocation();
        if (location != null && location.getLineNr() > 0) {
            return message + " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
        }
        var path = exception instanceof DatabindException databind ? databind.getPathReference() : "";
        // Remove the class names from a path such as dev.runbook.Document["hosts"]->ArrayList[0].
        var inDocument = path.replaceAll("(?:^|->)[\\w.$]+(?=\\[)", "");
        return inDocument.isEmpty() ? message : message + " (at " + inDocument + ")";
    }
}
