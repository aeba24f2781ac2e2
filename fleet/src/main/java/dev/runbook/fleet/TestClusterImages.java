package dev.runbook.fleet;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Builds the container images for test hosts. A missing image takes minutes to build, and is then reused. */
public final class TestClusterImages {
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(25);
    private static final int MAX_RETAINED_LINES = 40;

    private TestClusterImages() {}

    /** Builds the image for test hosts that run etcd under systemd, unless the image already exists. */
    public static String ensureExternalEtcdImage(DebianSuite suite, Consumer<String> progress) {
        buildImage(progress, "light", suite.debianName());
        return "runbook-node:" + suite.debianName();
    }

    /**
     * Builds the image for kubeadm nodes, unless the image already exists. Fails if the binaries for the requested
     * version are unavailable.
     */
    public static String ensureKubeadmImage(KubernetesVersion kubernetes, DebianSuite etcd, Consumer<String> progress) {
        buildImage(progress, "stacked", etcd.debianName(), kubernetes.toString());
        return "runbook-kubeadm:" + kubernetes + "-" + etcd.debianName();
    }

    /** Builds the image of a kubeadm host with the given runtime, unless the image already exists. */
    static String ensureRuntimeImage(RuntimeKind kind, Consumer<String> progress) {
        buildImage(progress, kind.recipe(), "trixie", KubernetesVersion.DEFAULT.toString());
        return "runbook-" + (kind == RuntimeKind.DIGEST ? "kubeadm" : kind.recipe()) + ":" + KubernetesVersion.DEFAULT
                + "-trixie";
    }

    /** Builds the image for hosts on which tests install packages, unless the image already exists. */
    static String ensureBareImage(Consumer<String> progress) {
        buildImage(progress, "bare", "trixie");
        return "runbook-bare:trixie";
    }

    /** Builds the etcd image that static pods use, from the given Debian release. */
    public static String ensureEtcdImage(DebianSuite suite, Consumer<String> progress) {
        buildImage(progress, "etcd", suite.debianName());
        return "registry.k8s.io/etcd:" + suite.etcdVersion() + "-0";
    }

    private static void buildImage(Consumer<String> progress, String... arguments) {
        // Ping the container engine first, so that a missing engine is not reported as a build script failure.
        DockerEngineClient.getClient().pingCmd().exec();
        try (ImageBuildScripts recipes = ImageBuildScripts.extractToTemporaryDirectory()) {
            runBuildScript(
                    recipes.directory(),
                    Stream.concat(Stream.of("sh", "build"), Stream.of(arguments))
                            .toList(),
                    progress);
        } catch (IOException failed) {
            throw new TestClusterException("cannot run the image build script: " + failed.getMessage(), failed);
        }
    }

    private static void runBuildScript(Path directory, List<String> command, Consumer<String> progress)
            throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        List<String> lines = new ArrayList<>();
        Thread reader = Thread.ofPlatform().daemon().start(() -> readOutput(process, lines, progress));
        try {
            if (!process.waitFor(BUILD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
                throw new TestClusterException(
                        "the image build timed out after " + BUILD_TIMEOUT.toMinutes() + " minutes");
            }
            reader.join(Duration.ofSeconds(5));
        } catch (InterruptedException interrupted) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            Thread.currentThread().interrupt();
            throw new TestClusterException("interrupted while building images", interrupted);
        }
        if (process.exitValue() != 0) {
            synchronized (lines) {
                throw new TestClusterException("the image build failed:\n" + String.join("\n", lines));
            }
        }
    }

    private static void readOutput(Process process, List<String> lines, Consumer<String> progress) {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                progress.accept(line);
                synchronized (lines) {
                    lines.add(line);
                    if (lines.size() > MAX_RETAINED_LINES) {
                        lines.removeFirst();
                    }
                }
            }
        } catch (IOException closed) {
            // The build process was killed after a timeout, which the caller reports.
            progress.accept("cannot read the output of the image build: " + closed.getMessage());
        }
    }
}
