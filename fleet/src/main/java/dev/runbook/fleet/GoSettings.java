package dev.runbook.fleet;

import dev.runbook.fleet.NodeContainer.ContainerPrivileges;
import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of the Go runtime that test hosts inherit from this process. Dozens of Go programs share a few CPU cores,
 * and by default each of them wakes threads on every core. The settings appear in no unit and in no manifest.
 */
record GoSettings(Map<String, String> variables) {
    static GoSettings inherit() {
        var variables = new TreeMap<String, String>();
        for (var name : List.of("GOMAXPROCS", "GOGC")) {
            var value = System.getenv().getOrDefault(name, "");
            if (value.matches("\\d+")) {
                variables.put(name, value);
            }
        }
        return new GoSettings(variables);
    }

    /** Returns whether the caller has asked for settings that save CPU time, in place of the defaults of real hosts. */
    boolean savesCpuTime() {
        return !variables.isEmpty();
    }

    /** Returns the files that pass the settings to the services and the pods of a host, by absolute path. */
    Map<String, NodeFile> renderFiles(ContainerPrivileges privileges) {
        var files = new TreeMap<String, NodeFile>();
        if (!savesCpuTime()) {
            return files;
        }
        var assignments = new ArrayList<String>();
        variables.forEach((name, value) -> assignments.add('"' + name + "=" + value + '"'));
        files.put(
                "/etc/systemd/system.conf.d/go.conf",
                new NodeFile("[Manager]\nDefaultEnvironment=" + String.join(" ", assignments) + "\n", 0644));
        // After each wake-up, the monitor thread of a Go program polls every 20 microseconds. Every process
        // inherits this timer slack, which saves a quarter of the CPU time of an idle kubeadm cluster.
        files.put("/etc/systemd/system.conf.d/timer-slack.conf", new NodeFile("[Manager]\nTimerSlackNSec=1ms\n", 0644));
        if (privileges == ContainerPrivileges.NESTED_CONTAINERS) {
            // containerd has no default environment. This script edits the specification that runc gets.
            files.put("/usr/local/sbin/runc", new NodeFile("""
                #!/bin/sh
                set -eu
                previous=
                for argument; do
                    [ "$previous" != --bundle ] || sed -i 's/"env":\\["/"env":[%s,"/' "$argument/config.json"
                    previous=$argument
                done
                exec /usr/sbin/runc "$@"
                """.formatted(String.join(",", assignments)), 0755));
        }
        return files;
    }
}
