package dev.runbook.etcd.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A block of a PEM file (RFC 7468). Bouncy Castle's reader is not used, because the JVM takes most of a second to verify
 * the signature of that library, and almost every command reads a certificate.
 *
 * @param type the label, such as {@code CERTIFICATE}
 * @param headers the legacy header lines of RFC 1421
 */
record PemBlock(String type, List<String> headers, String base64) {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([^-]+)-----");

    /** Returns all blocks of a file. Ignores the text around them, indentation and byte order marks. */
    static List<PemBlock> readAll(byte[] pem) throws IOException {
        var blocks = new ArrayList<PemBlock>();
        var lines = new String(pem, StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .lines()
                .map(String::strip)
                .iterator();
        while (lines.hasNext()) {
            var begin = BEGIN.matcher(lines.next());
            if (begin.matches()) {
                blocks.add(readBody(begin.group(1), lines));
            }
        }
        return blocks;
    }

    private static PemBlock readBody(String type, Iterator<String> lines) throws IOException {
        var headers = new ArrayList<String>();
        var base64 = new StringBuilder();
        while (lines.hasNext()) {
            var line = lines.next();
            if (line.startsWith("-----END " + type + "-----")) {
                return new PemBlock(type, headers, base64.toString());
            }
            if (line.contains(":")) {
                headers.add(line);
            } else {
                base64.append(line.replace(" ", "").replace("\t", ""));
            }
        }
        throw new IOException("a PEM block has no END line");
    }

    byte[] decodeContent() throws IOException {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new IOException("invalid base64", e);
        }
    }

    /** Returns whether the block is encrypted, either as PKCS#8 or with legacy headers. */
    boolean isEncrypted() {
        return type.equals("ENCRYPTED PRIVATE KEY")
                || headers.stream().anyMatch(header -> header.contains("ENCRYPTED"));
    }

    /** Returns only the type, because the content may be a private key. */
    @Override
    public String toString() {
        return type;
    }
}
