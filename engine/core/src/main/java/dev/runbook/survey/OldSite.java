package dev.runbook.survey;

import dev.runbook.model.Answer;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** Looks for servers of the cluster that a backup is of. Another machine may have an old address now, so only the cluster's own certificates count. */
final class OldSite {
    /** Milliseconds, to connect and to answer. */
    private static final int PATIENCE = 2000;

    private OldSite() {}

    /**
     * Asks from this machine and from a new host, because either may be the one that reaches it.
     *
     * @param servers each as host and port
     */
    static List<Problem> check(Node node, List<String> servers, List<X509Certificate> authorities)
            throws NodeUnreachable {
        var here = NodeSet.begin(() -> NodeSet.onEach(servers, server -> answersHere(server, authorities)));
        var there = new QueryingNode(node).once(new Query.ServedCertificates(servers));
        var answering = new TreeSet<String>();
        var problems = new ArrayList<Problem>();
        if (there instanceof Answer.Text(var lines)) {
            lines.lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2 && isIssued(words[1], authorities))
                    .forEach(words -> answering.add(words[0]));
        } else {
            problems.add(Problem.on(
                            node.name(),
                            "old-site-unknown",
                            "without openssl there, only this machine looked for the old site",
                            "be sure that the old hosts are off")
                    .asWarning());
        }
        here.get().forEach((server, answers) -> {
            if (answers) {
                answering.add(server);
            }
        });
        if (!answering.isEmpty()) {
            problems.add(Problem.ofCall(
                    "old-site-answers",
                    "the cluster of this backup still answers at " + String.join(", ", answering)
                            + ": two clusters with one identity would act on the same volumes, load balancers"
                            + " and workers",
                    "move a cluster that serves with `runbook apply move` and an inventory of the old and new hosts,"
                            + " which loses no write; else power the old hosts off, or accept it with -e"
                            + " allow=old-site-answers"));
        }
        return problems;
    }

    private static boolean answersHere(String server, List<X509Certificate> authorities) {
        var host = ModelHost.hostOf(server);
        int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        try (var socket = (SSLSocket) trusting(authorities).getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(host, port), PATIENCE);
            socket.setSoTimeout(PATIENCE);
            socket.startHandshake();
            return true;
        } catch (IOException silentOrForeign) {
            return false;
        }
    }

    private static SSLContext trusting(List<X509Certificate> authorities) {
        try {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var authority : authorities) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    private static boolean isIssued(String base64, List<X509Certificate> authorities) {
        return authorities.stream().anyMatch(authority -> {
            try {
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(Base64.getDecoder().decode(base64)))
                        .verify(authority.getPublicKey());
                return true;
            } catch (GeneralSecurityException | IllegalArgumentException noneOrForeign) {
                return false;
            }
        });
    }
}
