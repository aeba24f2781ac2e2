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

/** The images of nodes. Recipes build a missing image, which takes minutes; later calls take none. */
public final class FleetImages {
    private static final Duration LIMIT = Duration.ofMinutes(25);
    private static final int LAST_LINES = 40;

    private FleetImages() {}

    /** Builds, if missing, the image of nodes that run etcd under systemd. */
    public static String ensureExternal(DebianSuite suite, Consumer<String> progress) {
        build(progress, "light", suite.debianName());
        return "runbook-node:" + suite.debianName();
    }

    /** Builds, if missing, the image of kubeadm nodes. Fails if the binaries of that version are not available. */
    public static String ensureStacked(KubernetesVersion kubernetes, DebianSuite etcd, Consumer<String> progress) {
        build(progress, "stacked", etcd.debianName(), kubernetes.toString());
        return "runbook-kubeadm:" + kubernetes + "-" + etcd.debianName();
    }

    /** Builds the image of etcd alone, as static pods of that release have it. */
    public static String etcd(DebianSuite suite, Consumer<String> progress) {
        build(progress, "etcd", suite.debianName());
        return "registry.k8s.io/etcd:" + suite.etcdVersion() + "-0";
    }

    private static void build(Consumer<String> progress, String... arguments) {
        // First, so that the message for a missing container engine is this program's and not a script's.
        Docker.client().pingCmd().exec();
        try (ImageRecipes recipes = ImageRecipes.unpack()) {
            run(
                    recipes.folder(),
                    Stream.concat(Stream.of("sh", "build"), Stream.of(arguments))
                            .toList(),
                    progress);
        } catch (IOException failed) {
            throw new FleetException("cannot run the image recipe: " + failed.getMessage(), failed);
        }
    }

    private static void run(Path folder, List<String> command, Consumer<String> progress) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        List<String> lines = new ArrayList<>();
        Thread reader = Thread.ofPlatform().daemon().start(() -> read(process, lines, progress));
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
                throw new FleetException("the image recipe did not end within " + LIMIT.toMinutes() + " minutes");
            }
            reader.join(Duration.ofSeconds(5));
        } catch (InterruptedException interrupted) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            Thread.currentThread().interrupt();
            throw new FleetException("interrupted while images were built", interrupted);
        }
        if (process.exitValue() != 0) {
            synchronized (lines) {
                throw new FleetException("the image recipe failed:\n" + String.join("\n", lines));
            }
        }
    }

    private static void read(Process process, List<String> lines, Consumer<String> progress) {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                progress.accept(line);
                synchronized (lines) {
                    lines.add(line);
                    if (lines.size() > LAST_LINES) {
                        lines.removeFirst();
                    }
                }
            }
        } catch (IOException closed) {
            // The process was killed at its deadline; the exit code says the rest.
            progress.accept("the recipe's output ended: " + closed.getMessage());
        }
    }
}
