package dev.runbook.engine.transport.shell.wire;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates unguessable random tokens. */
public final class NonceGenerator {
    private static final SecureRandom RANDOM = new SecureRandom();

    private NonceGenerator() {}

    public static String generate() {
        var bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
