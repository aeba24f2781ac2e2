package dev.runbook.step;

import dev.runbook.facts.CertificateFile;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The certificates that a step wants renewed.
 *
 * @param life validity period of a renewed certificate
 * @param within certificates that expire within this period are due
 * @param keys CA keys on the controller, in addition to those on the hosts
 * @param sans DNS names and IP addresses to add to the API servers' certificates
 */
public record Renewal(Duration life, Duration within, List<Path> keys, List<String> sans) {
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern DNS_NAME = Pattern.compile("(?![0-9.]+$)(\\*\\.)?" + LABEL + "(\\." + LABEL + ")*");

    public Renewal {
        keys = List.copyOf(keys);
        sans = sans.stream().distinct().toList();
    }

    /** Throws an IllegalArgumentException unless the text is an IP address or a DNS name in lower case. */
    public static void requireValidSan(String san) {
        if (ipAddress(san).isEmpty()
                && (san.length() > 253 || !DNS_NAME.matcher(san).matches())) {
            throw new IllegalArgumentException("sans: \"" + san
                    + "\" is neither an IP address nor a DNS name in lower case, such as api.example.com");
        }
    }

    /** Parses an IPv4 address in dotted-quad form or an IPv6 address. Never queries DNS. */
    public static Optional<InetAddress> ipAddress(String text) {
        if (!text.matches("((0|[1-9]\\d*)\\.){3}(0|[1-9]\\d*)|[0-9a-fA-F.]*:[0-9a-fA-F:.]+")) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
    }

    public boolean isDue(CertificateFile certificate, Instant now) {
        return certificate.role() != CertificateFile.Role.UNMANAGED
                && (expiresSoon(certificate, now) || !missingSans(certificate).isEmpty());
    }

    public boolean expiresSoon(CertificateFile certificate, Instant now) {
        // A kubelet rotates these certificates itself, as long as it has a valid one.
        boolean rotated = certificate.path().matches(".*/kubelet-(client|server)-[0-9-]+\\.pem");
        return !certificate.authority() && certificate.notAfter().isBefore(rotated ? now : now.plus(within));
    }

    /** Returns the SANs that a certificate should get and does not have yet. */
    public List<String> missingSans(CertificateFile certificate) {
        if (!certificate.isApiServerCertificate()) {
            return List.of();
        }
        var present = certificate.names().stream().map(Renewal::canonical).toList();
        return sans.stream().filter(san -> !present.contains(canonical(san))).toList();
    }

    private static String canonical(String name) {
        return ipAddress(name).map(InetAddress::getHostAddress).orElse(name);
    }
}
