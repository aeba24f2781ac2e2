package dev.runbook.engine.transport.ssh;

import com.hierynomus.sshj.key.KeyAlgorithms;
import com.hierynomus.sshj.transport.cipher.BlockCiphers;
import com.hierynomus.sshj.transport.cipher.GcmCiphers;
import com.hierynomus.sshj.transport.kex.DHGroups;
import com.hierynomus.sshj.transport.kex.ExtInfoClientFactory;
import com.hierynomus.sshj.transport.mac.Macs;
import java.util.List;
import net.schmizz.keepalive.KeepAliveProvider;
import net.schmizz.sshj.DefaultConfig;
import net.schmizz.sshj.common.Factory;
import net.schmizz.sshj.common.KeyType;
import net.schmizz.sshj.common.SecurityUtils;
import net.schmizz.sshj.signature.Signature;
import net.schmizz.sshj.signature.SignatureRSA;
import net.schmizz.sshj.transport.kex.Curve25519SHA256;
import net.schmizz.sshj.transport.kex.DHGexSHA256;
import net.schmizz.sshj.transport.kex.ECDHNistP;

/** The sshj configuration, with only the algorithms that OpenSSH has enabled by default for the last ten years. */
final class SshConfig extends DefaultConfig {
    /** The SSH window size for bulk transfers, which limits memory use. With 40 ms latency, 8 MB allows 200 MB/s. */
    static final int BULK_WINDOW = 8 << 20;

    static {
        // Do not register Bouncy Castle, which takes a quarter of a second, because the JDK provides every allowed
        // algorithm.
        SecurityUtils.setRegisterBouncyCastle(false);
    }

    SshConfig() {
        setKeepAliveProvider(KeepAliveProvider.KEEP_ALIVE);
        setMaxCircularBufferSize(2 * BULK_WINDOW);
    }

    @Override
    protected void initKeyExchangeFactories() {
        setKeyExchangeFactories(List.of(
                new Curve25519SHA256.Factory(),
                new Curve25519SHA256.FactoryLibSsh(),
                new ECDHNistP.Factory256(),
                new ECDHNistP.Factory384(),
                new ECDHNistP.Factory521(),
                new DHGexSHA256.Factory(),
                DHGroups.Group16SHA512(),
                DHGroups.Group18SHA512(),
                DHGroups.Group14SHA256(),
                new ExtInfoClientFactory()));
    }

    @Override
    protected void initKeyAlgorithms() {
        // List the certificate algorithms last. They are moved to the front for hosts that are certified by a known CA.
        setKeyAlgorithms(List.of(
                KeyAlgorithms.EdDSA25519(),
                KeyAlgorithms.ECDSASHANistp256(),
                KeyAlgorithms.ECDSASHANistp384(),
                KeyAlgorithms.ECDSASHANistp521(),
                KeyAlgorithms.RSASHA512(),
                KeyAlgorithms.RSASHA256(),
                KeyAlgorithms.EdDSA25519CertV01(),
                KeyAlgorithms.ECDSASHANistp256CertV01(),
                KeyAlgorithms.ECDSASHANistp384CertV01(),
                KeyAlgorithms.ECDSASHANistp521CertV01(),
                createRsaCertificateAlgorithm("rsa-sha2-512", new SignatureRSA.FactoryRSASHA512()),
                createRsaCertificateAlgorithm("rsa-sha2-256", new SignatureRSA.FactoryRSASHA256())));
    }

    /** Adds SHA-2 for RSA certificates. sshj supports only SHA-1, which servers no longer use for signing. */
    private static KeyAlgorithms.Factory createRsaCertificateAlgorithm(
            String name, Factory.Named<Signature> signature) {
        return new KeyAlgorithms.Factory(name + "-cert-v01@openssh.com", signature, KeyType.RSA_CERT);
    }

    @Override
    protected void initCipherFactories() {
        // GCM comes first because it transfers as fast as CTR with a MAC and needs about 15% less CPU time. ChaCha20 is
        // omitted because sshj implements it only with the Bouncy Castle provider.
        setCipherFactories(List.of(
                GcmCiphers.AES128GCM(), GcmCiphers.AES256GCM(), BlockCiphers.AES256CTR(), BlockCiphers.AES128CTR()));
    }

    @Override
    protected void initMACFactories() {
        setMACFactories(List.of(Macs.HMACSHA2256Etm(), Macs.HMACSHA2512Etm(), Macs.HMACSHA2256(), Macs.HMACSHA2512()));
    }
}
