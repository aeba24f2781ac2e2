package dev.runbook.cli.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Finds leaked secrets. A marker is a secret that consists of {@code zq-} and the name of its source. */
public final class SecretMarkers {
    private static final Pattern ENCODED = Pattern.compile("[A-Za-z0-9+/]{12,}");

    private SecretMarkers() {}

    /** Searches a text, and every word that is valid Base64 or hexadecimal at any offset. */
    public static List<String> find(String text, List<String> otherSecrets) {
        var decoded = new StringBuilder(text);
        for (var word : ENCODED.matcher(text).results().toList()) {
            for (int offset = 0; offset < 4; offset++) {
                var rest = word.group().substring(offset);
                var digits = rest.substring(0, rest.length() / 4 * 4);
                decoded.append('\n').append(new String(Base64.getDecoder().decode(digits), UTF_8));
                if (digits.chars().allMatch(HexFormat::isHexDigit)) {
                    decoded.append('\n').append(new String(HexFormat.of().parseHex(digits), UTF_8));
                }
            }
        }
        var found = new ArrayList<String>();
        Pattern.compile("zq-[a-z][a-z3-]{2,}").matcher(decoded).results().forEach(marker -> found.add(marker.group()));
        otherSecrets.stream().filter(secret -> decoded.indexOf(secret) >= 0).forEach(found::add);
        return found;
    }
}
