package dev.runbook.etcd.core.client;

import dev.runbook.LocalBinaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Test certificates that OpenSSL generates once for all tests. Each test gets its own copy. */
public record TestPki(Path directory) {
    /** Holds the lazily generated certificates, because generating five keys takes seconds. */
    private static final class Holder {
        static final TestPki INSTANCE = generate();
    }

    public static TestPki create(Path directory) throws IOException {
        try (var files = Files.list(Holder.INSTANCE.directory)) {
            for (var file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return new TestPki(directory);
    }

    private static TestPki generate() {
        try {
            var pki = new TestPki(Files.createTempDirectory(Files.createDirectories(Path.of("target")), "pki-"));
            pki.createCa("ca");
            pki.createCa("other-ca");
            pki.createCertificate(
                    "server", "subjectAltName=IP:127.0.0.1,DNS:etcd.test\nextendedKeyUsage=serverAuth,clientAuth");
            pki.createCertificate("client", "extendedKeyUsage=clientAuth");
            pki.createCertificate("server-only", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth");
            return pki;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void createCa(String name) throws IOException, InterruptedException {
        openssl("req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=" + name + " -keyout " + name + ".key -out " + name
                + ".crt");
    }

    private void createCertificate(String name, String extensions) throws IOException, InterruptedException {
        Files.writeString(directory.resolve(name + ".ext"), extensions);
        openssl("req -new -newkey rsa:2048 -nodes -subj /CN=" + name + " -keyout " + name + ".key -out " + name
                + ".csr");
        openssl("x509 -req -in " + name + ".csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 2 -extfile " + name
                + ".ext -out " + name + ".crt");
    }

    void openssl(String arguments) throws IOException, InterruptedException {
        LocalBinaries.run(directory, ("openssl " + arguments).split(" ", -1));
    }

    byte[] pem(String file) throws IOException {
        return Files.readAllBytes(directory.resolve(file));
    }

    public String path(String file) {
        return directory.resolve(file).toString();
    }
}
