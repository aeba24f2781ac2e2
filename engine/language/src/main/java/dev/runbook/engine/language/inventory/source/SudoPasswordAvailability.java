package dev.runbook.engine.language.inventory.source;

/** Whether the command line provides a sudo password for hosts that have no usable password in the inventory. */
public enum SudoPasswordAvailability {
    GIVEN,
    NOT_GIVEN,
    /**
     * No sudo password was given. This is not an error yet, because the user can provide it to the command that
     * connects to the hosts.
     */
    LATER
}
