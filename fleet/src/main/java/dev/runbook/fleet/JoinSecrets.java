package dev.runbook.fleet;

import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The bootstrap token and the certificate key that {@code kubeadm init} registers and {@code kubeadm join} presents.
 */
record JoinSecrets(String token, String certificateKey) {
    private static final SecureRandom RANDOM = new SecureRandom();

    static JoinSecrets generate() {
        return new JoinSecrets(randomHex(3) + "." + randomHex(8), randomHex(32));
    }

    private static String randomHex(int bytes) {
        byte[] random = new byte[bytes];
        RANDOM.nextBytes(random);
        return HexFormat.of().formatHex(random);
    }
}
