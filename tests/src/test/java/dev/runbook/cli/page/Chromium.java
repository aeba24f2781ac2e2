package dev.runbook.cli.page;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A headless Chromium browser with one page, controlled through the DevTools protocol. */
final class Chromium implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;
    private static final JsonMapper JSON = new JsonMapper();

    private final Process process;
    private final BlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
    private final List<String> consoleMessages = new ArrayList<>();
    private final WebSocket socket;
    private int calls;

    /** Returns the Chromium binary on the PATH, or empty if Chromium is not installed. */
    static Optional<Path> findBinary() {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, "chromium"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    Chromium(Path binary, Path profile) throws IOException, InterruptedException {
        process = new ProcessBuilder(
                        binary.toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        var portFile = profile.resolve("DevToolsActivePort");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!Files.exists(portFile) || Files.readAllLines(portFile).size() < 2) {
            if (System.nanoTime() > deadline || !process.isAlive()) {
                process.destroy();
                throw new IOException("chromium did not start");
            }
            Thread.sleep(50);
        }
        var port = Files.readAllLines(portFile);
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + port.get(0) + port.get(1)), new Listener())
                .join();
    }

    /** Reassembles WebSocket messages that arrive in fragments. */
    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @org.jspecify.annotations.Nullable CompletionStage<?> onText(
                WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                received.add(JSON.readTree(text.toString()));
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    /** Opens the page in a window of the given width, and returns the session ID for later calls. */
    String open(URI page, int width) throws InterruptedException {
        var target = call("", "Target.createTarget", Map.of("url", "about:blank"))
                .path("targetId")
                .asString();
        var session = call("", "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .path("sessionId")
                .asString();
        call(session, "Log.enable", Map.of());
        call(session, "Runtime.enable", Map.of());
        emulateDisplay(session, width, "light");
        navigate(session, () -> call(session, "Page.navigate", Map.of("url", page.toString())));
        return session;
    }

    /** Sets the window width and the preferred color scheme, which is {@code light} or {@code dark}. */
    void emulateDisplay(String session, int width, String scheme) throws InterruptedException {
        call(
                session,
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
        call(
                session,
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    @FunctionalInterface
    interface Input {
        void send() throws InterruptedException;
    }

    /** Sends an input event that triggers navigation, and waits until the new page has loaded. */
    void navigate(String session, Input input) throws InterruptedException {
        evaluate(session, "window.left = true");
        input.send();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!evaluate(session, "document.readyState + window.left").equals("completeundefined")) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("chromium loaded no page within " + TIMEOUT_SECONDS + " s");
            }
            Thread.sleep(20);
        }
    }

    void press(String session, String key, int code) throws InterruptedException {
        var text = key.equals("Enter") ? "\r" : "";
        call(
                session,
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "windowsVirtualKeyCode", code, "text", text));
        call(session, "Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    String evaluate(String session, String expression) throws InterruptedException {
        return call(session, "Runtime.evaluate", Map.of("expression", "String(" + expression + ")"))
                .path("result")
                .path("value")
                .asString("");
    }

    /** Returns the messages and errors that the browser logged to its console. */
    List<String> consoleMessages() {
        return List.copyOf(consoleMessages);
    }

    private JsonNode call(String session, String method, Map<String, ?> parameters) throws InterruptedException {
        int id = ++calls;
        var message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        socket.sendText(message.toString(), true).join();
        while (true) {
            var response = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (response == null) {
                throw new IllegalStateException("chromium did not respond to " + method);
            }
            if (response.path("method")
                    .asString("")
                    .matches("Log.entryAdded|Runtime.(consoleAPICalled|exceptionThrown)")) {
                consoleMessages.add(response.path("params").toString());
            }
            if (response.path("id").asInt(0) == id) {
                return response.path("result");
            }
        }
    }

    @Override
    public void close() {
        socket.abort();
        // Kill the child processes too, because they write to the profile directory, which is deleted afterwards.
        var all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        for (var each : all) {
            each.onExit().completeOnTimeout(each, 10, TimeUnit.SECONDS).join();
        }
    }
}
