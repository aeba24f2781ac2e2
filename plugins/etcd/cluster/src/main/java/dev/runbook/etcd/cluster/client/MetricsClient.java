package dev.runbook.etcd.cluster.client;

import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Reads the pages that a member serves over plain HTTP requests: its metrics and the v2 API. */
record MetricsClient(MemberDialer.MemberEndpoint route, Optional<TlsMaterial> tls) {
    /** Fetches the metrics page in the Prometheus text format. */
    String fetchMetricsPage() throws EtcdClientException {
        var response = get("/metrics");
        if (response.status() != 200) {
            throw new EtcdClientException(new EtcdClientException.ServerErrorReason(
                    response.statusLine(), "no metrics are available at the etcd member's metrics URL"));
        }
        return response.body();
    }

    boolean hasV2Keys() throws EtcdClientException {
        var response = get("/v2/keys/");
        return response.status() == 401
                || (response.status() == 200 && response.body().contains("\"nodes\":[{"));
    }

    private TunnelledHttpClient.Response get(String path) throws EtcdClientException {
        var member = route.access();
        var name = member.host() + ":" + member.port();
        try (var http = new TunnelledHttpClient(
                new InetSocketAddress(route.host(), route.port()),
                InetSocketAddress.createUnresolved(member.host(), member.port()),
                tls.isPresent() ? Optional.of(tls.get().createSslContext()) : Optional.empty(),
                JetcdMemberDialer.DEADLINE)) {
            return http.get(path);
        } catch (SocketTimeoutException e) {
            throw new EtcdClientException(
                    new EtcdClientException.RequestTimeoutReason(name, JetcdMemberDialer.DEADLINE));
        } catch (SSLException e) {
            throw new EtcdClientException(
                    new EtcdClientException.TlsHandshakeFailureReason(name, String.valueOf(e.getMessage())));
        } catch (IOException e) {
            throw new EtcdClientException(
                    new EtcdClientException.ConnectionFailureReason(name, String.valueOf(e.getMessage())));
        }
    }
}
