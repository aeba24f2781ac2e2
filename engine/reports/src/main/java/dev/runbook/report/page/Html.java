package dev.runbook.report.page;

import java.util.stream.Collectors;

/** Writes HTML that is well-formed XML, too. All text passes one function that escapes it. */
public final class Html {
    private final StringBuilder written = new StringBuilder();

    /** An element with a text. */
    public Html element(String name, String text, String... attributes) {
        return element(name, () -> text(text), attributes);
    }

    /**
     * An element with what the content writes.
     *
     * @param attributes names and values in turn; one with an empty value is left out
     */
    public Html element(String name, Runnable content, String... attributes) {
        begin(name, attributes);
        written.append('>');
        content.run();
        written.append("</").append(name).append('>');
        return this;
    }

    /** An element that has no content. */
    public Html empty(String name, String... attributes) {
        begin(name, attributes);
        written.append("/>");
        return this;
    }

    public Html text(String text) {
        written.append(escaped(text));
        return this;
    }

    /** What this class has written before, and the style sheet. */
    void verbatim(String markup) {
        written.append(markup);
    }

    private void begin(String name, String... attributes) {
        written.append('<').append(name);
        for (int index = 0; index < attributes.length; index += 2) {
            if (!attributes[index + 1].isEmpty()) {
                written.append(' ')
                        .append(attributes[index])
                        .append("=\"")
                        .append(escaped(attributes[index + 1]))
                        .append('"');
            }
        }
    }

    /** Text for every place in a document. What XML cannot hold, such as colours of a terminal, is replaced. */
    static String escaped(String text) {
        return text.codePoints()
                .mapToObj(character -> switch (character) {
                    case '&' -> "&amp;";
                    case '<' -> "&lt;";
                    case '>' -> "&gt;";
                    case '"' -> "&quot;";
                    case '\'' -> "&#39;";
                    case '\t', '\n' -> Character.toString(character);
                    default -> isPrintable(character) ? Character.toString(character) : "\uFFFD";
                })
                .collect(Collectors.joining());
    }

    private static boolean isPrintable(int character) {
        return !Character.isISOControl(character)
                && Character.getType(character) != Character.SURROGATE
                && (character & 0xFFFE) != 0xFFFE;
    }

    @Override
    public String toString() {
        return written.toString();
    }
}
