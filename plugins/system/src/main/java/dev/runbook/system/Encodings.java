package dev.runbook.system;

import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Optional;

/** The encodings of text files. Others are left out, because Python and Java differ in their byte order marks or tables. */
final class Encodings {
    private static final String NAMES = "`utf-8`, `ascii`, `latin-1`, `iso-8859-N` or `windows-125N`";

    static final String DOC = "Encoding of the file on the host: " + NAMES + ".";

    private Encodings() {}

    /**
     * Returns Java's name for an encoding of Python, or empty for UTF-8.
     *
     * @throws IllegalArgumentException if the encoding is not supported
     */
    static Optional<String> findCharset(String encoding) {
        var compact = encoding.toLowerCase(Locale.ROOT)
                .replace("-", "")
                .replace("_", "")
                .replace(" ", "");
        if (compact.equals("utf8")) {
            return Optional.empty();
        }
        var name =
                compact.replace("iso8859", "iso-8859-").replace("windows", "cp").replace("usascii", "ascii");
        if (!name.matches("ascii|latin1|iso-8859-\\d+|cp125\\d") || !Charset.isSupported(name)) {
            throw new IllegalArgumentException("the encoding " + encoding + " is not supported. Use " + NAMES);
        }
        return Optional.of(Charset.forName(name).name());
    }
}
