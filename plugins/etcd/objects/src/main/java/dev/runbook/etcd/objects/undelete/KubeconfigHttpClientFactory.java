package dev.runbook.etcd.objects.undelete;

import com.google.common.base.Strings;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.client.TlsMaterial;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Applies the TLS settings of a kubeconfig as kubectl does. fabric8 8.0.0 ignores {@code tls-server-name} with the JDK's
 * client, and reads only some formats of private keys.
 */
final class KubeconfigHttpClientFactory extends JdkHttpClientFactory {
    private final SSLContext context;

    private KubeconfigHttpClientFactory(SSLContext context) {
        this.context = context;
    }

    /** Creates a client, and removes the settings that the library cannot handle from the configuration. */
    static HttpClient createClient(Config config) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(createKeyManagers(config), createTrustManagers(config), null);
        if (!Strings.isNullOrEmpty(config.getTlsServerName())) {
            context = new ServerNameSslContext(context, config.getTlsServerName());
        }
        config.setTlsServerName(null);
        config.setClientKeyData(null);
        config.setClientKeyFile(null);
        return new KubeconfigHttpClientFactory(context).newBuilder(config).build();
    }

    @Override
    protected void additionalConfig(java.net.http.HttpClient.Builder builder) {
        builder.sslContext(context);
    }

    private static KeyManager[] createKeyManagers(Config config) throws IOException, GeneralSecurityException {
        var certificate = readPem(config.getClientCertData(), config.getClientCertFile());
        if (certificate.length == 0) {
            return new KeyManager[0];
        }
        var key = readPem(config.getClientKeyData(), config.getClientKeyFile());
        try {
            return new KeyManager[] {TlsMaterial.createKeyManager(certificate, key)};
        } catch (EtcdClientException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private static TrustManager[] createTrustManagers(Config config) throws IOException, GeneralSecurityException {
        if (config.isTrustCerts()
                || (Strings.isNullOrEmpty(config.getCaCertData()) && Strings.isNullOrEmpty(config.getCaCertFile()))) {
            return SSLUtils.trustManagers(config);
        }
        // As in kubectl, these CAs replace those of the system.
        var pem = new String(readPem(config.getCaCertData(), config.getCaCertFile()), StandardCharsets.US_ASCII);
        return TunnelledHttpClient.createTrustManagers(
                PemCertificates.parse(pem).certificates());
    }

    /** Returns the content of a setting that is either embedded in base64 or a file. It is empty if neither is set. */
    private static byte[] readPem(@Nullable String data, @Nullable String file) throws IOException {
        if (!Strings.isNullOrEmpty(data)) {
            return Base64.getMimeDecoder().decode(data);
        }
        return Strings.isNullOrEmpty(file)
                ? new byte[0]
                : Kubeconfig.read(Path.of(file), file).getBytes(StandardCharsets.UTF_8);
    }
}
