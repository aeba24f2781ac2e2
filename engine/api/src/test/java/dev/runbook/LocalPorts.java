package dev.runbook;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Allocates loopback ports for the servers that tests start.
 *
 * <p>The ports are below the kernel's ephemeral range and the range of a drill, so no other socket takes one before
 * its server starts. A lock on one byte of a shared file reserves each port against other test JVMs, until this JVM
 * ends.
 */
public final class LocalPorts {
    private static final int FIRST_PORT = 12_000;
    private static final int LAST_PORT = 19_999;
    private static final FileChannel RESERVATIONS = openReservations();

    private static int nextPort = FIRST_PORT;

    private LocalPorts() {}

    /** Returns a port that is free and was never returned before. */
    public static synchronized int freePort() throws IOException {
        while (nextPort <= LAST_PORT) {
            int port = nextPort++;
            if (RESERVATIONS.tryLock(port, 1, false) != null && isFree(port)) {
                return port;
            }
        }
        throw new IOException("all ports from " + FIRST_PORT + " to " + LAST_PORT + " are taken");
    }

    /** Returns whether a server could listen on the port now. */
    public static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileChannel openReservations() {
        var name = "runbook-test-ports-" + System.getProperty("user.name");
        try {
            return FileChannel.open(Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
