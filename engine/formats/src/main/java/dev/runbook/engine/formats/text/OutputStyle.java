package dev.runbook.engine.formats.text;

/** The output style: coloured for a terminal, or plain for a pipe. */
public enum OutputStyle {
    COLOUR,
    PLAIN;

    public String bold(String text) {
        return applyAnsiCode("1", text);
    }

    public String dim(String text) {
        return applyAnsiCode("2", text);
    }

    public String red(String text) {
        return applyAnsiCode("31", text);
    }

    public String green(String text) {
        return applyAnsiCode("32", text);
    }

    public String yellow(String text) {
        return applyAnsiCode("33", text);
    }

    public String cyan(String text) {
        return applyAnsiCode("36", text);
    }

    String applyAnsiCode(String code, String text) {
        return this == COLOUR ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
