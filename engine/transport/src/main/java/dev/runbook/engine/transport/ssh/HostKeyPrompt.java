package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.transport.UnknownHostKeyException.HostKey;

/** Asks the user whether to trust the key of an unknown host. */
@FunctionalInterface
public interface HostKeyPrompt {
    /**
     * Returns whether to add the key to known_hosts. Calls never overlap, and may block for any length of time.
     *
     * @param host the inventory name of the host, or a description of a jump host
     */
    boolean confirm(String host, HostKey key);
}
