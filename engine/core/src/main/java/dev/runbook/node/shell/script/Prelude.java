package dev.runbook.node.shell.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sh functions that scripts call. Every shell is given them when it starts. */
public final class Prelude {
    private static final String FUNCTIONS = Stream.of(
                    "core",
                    "run",
                    "claim",
                    "programs",
                    "journal",
                    "clean",
                    "files",
                    "transfer",
                    "share",
                    "etcd",
                    "membership",
                    "maintenance",
                    "kubeadm",
                    "scratch",
                    "services",
                    "containers",
                    "needs",
                    "probes",
                    "queries")
            .map(Prelude::part)
            .collect(Collectors.joining("\n"));
    private static final String START = part("start");

    private Prelude() {}

    static String functions() {
        return FUNCTIONS;
    }

    /** What a shell begins with. */
    public static String script(ShellSettings settings) {
        var tools = String.join(":", settings.toolFolders());
        return FUNCTIONS
                + "\nrb_root=" + ShellQuote.word(settings.runFolder())
                + (tools.isEmpty() ? "" : "\nPATH=" + ShellQuote.word(tools) + ":$PATH")
                + "\n" + START;
    }

    private static String part(String name) {
        try (var in = Prelude.class.getResourceAsStream(name + ".sh")) {
            if (in == null) {
                throw new IllegalStateException("the resource " + name + ".sh is missing");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
