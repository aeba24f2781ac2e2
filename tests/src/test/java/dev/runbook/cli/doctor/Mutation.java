package dev.runbook.cli.doctor;

import java.util.List;
import java.util.regex.Pattern;

/**
 * An operator's mistake on one control plane host.
 *
 * @param component the static pod or the systemd unit whose configuration is changed
 * @param script the commands for {@link BreakableCluster#change}
 * @param restarted the static pods that must restart for the mistake to take effect
 * @param setting a regular expression that a diagnosis contains if it names the changed setting
 */
record Mutation(String component, String description, String script, List<String> restarted, String setting) {
    boolean isNamedIn(String text) {
        return Pattern.compile(setting).matcher(text).find();
    }
}
