package dev.runbook.cli.inventory;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.transport.UnknownHostKeyException.HostKey;
import dev.runbook.engine.transport.ssh.HostKeyPrompt;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Asks about an unknown host key on the terminal, and accepts the same answers as ssh. {@code --yes} does not apply. */
public record TerminalHostKeyPrompt(Console console) implements HostKeyPrompt {
    /** The answers on the one console of the process. A command connects to a host several times, but asks about each key only once. */
    private static final Map<HostKey, Boolean> ANSWERS = new ConcurrentHashMap<>();

    private static volatile String advice = "";

    /** Sets a line that is printed with every later question. */
    public static void setAdvice(String line) {
        advice = line;
    }

    @Override
    public boolean confirm(String host, HostKey key) {
        return ANSWERS.computeIfAbsent(key, _ -> ask(host, key));
    }

    private boolean ask(String host, HostKey key) {
        var name = host.equals(key.name()) ? host : host + " (" + key.name() + ")";
        var question = new ArrayList<String>();
        question.add("The authenticity of host '" + name + "' can't be established.");
        question.add(key.type() + " fingerprint is " + key.fingerprint());
        if (!advice.isEmpty()) {
            question.add(advice);
        }
        question.add("Add the key to known_hosts and connect (yes/no/[fingerprint])? ");
        var answer = Terminal.ask(console, question);
        while (!answer.isEmpty() && !answer.equalsIgnoreCase("no")) {
            if (answer.equalsIgnoreCase("yes") || answer.equals(key.fingerprint())) {
                return true;
            }
            answer = Terminal.ask(
                    console,
                    List.of((answer.startsWith("SHA256:") ? "The fingerprints differ. " : "")
                            + "Please type 'yes', 'no' or the fingerprint: "));
        }
        return false;
    }
}
