package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import java.util.List;
import java.util.Optional;

/** A condition that is polled on a host until it holds or its deadline passes. */
public sealed interface Probe
        permits Probe.PathExistsProbe,
                Probe.PathAbsentProbe,
                Probe.FileUnlockedProbe,
                Probe.SystemdUnitActiveProbe,
                Probe.SystemdUnitInactiveProbe,
                Probe.SystemdUnitPropertyProbe,
                Probe.ProcessLoadedFileProbe,
                Probe.ExecProbe,
                Probe.HttpsHealthProbe,
                PluginProbe {
    /** Returns a one-line description for plans and messages, as in "wait until <em>haproxy.service is active</em>". */
    String describe();

    /** Returns whether a timeout of this probe is only reported and does not fail the step. */
    default boolean isAdvisory() {
        return false;
    }

    /**
     * Returns whether this probe must succeed before a rollback starts to undo the probe's step on a host. Such a probe
     * must hold at any point of its step.
     */
    default boolean isRollbackPrecondition() {
        return false;
    }

    /** Returns whether this probe holds at any point of its step, so that it is repeated after a pause. */
    default boolean holdsThroughoutStep() {
        return isRollbackPrecondition();
    }

    /**
     * Returns whether this probe can help to diagnose the failure of an earlier step. After such a failure, the probe
     * is evaluated once, even though the step that contains the probe is skipped.
     */
    default boolean isUsefulForFailureDiagnosis() {
        return false;
    }

    /** Returns whether the controller evaluates this probe, usually through a tunnel, instead of the host's shell. */
    default boolean runsOnController() {
        return false;
    }

    /** Returns the call of a plugin's shell function that evaluates this probe, if there is one. */
    default Optional<ShellCall> findShellCall() {
        return Optional.empty();
    }

    /** Returns whether this probe waits for a service to stop. */
    default boolean waitsForServiceToStop() {
        return false;
    }

    @StoredName("probe.path-exists")
    record PathExistsProbe(String path) implements Probe {
        @Override
        public String describe() {
            return path + " exists";
        }
    }

    @StoredName("probe.path-absent")
    record PathAbsentProbe(String path) implements Probe {
        @Override
        public String describe() {
            return path + " does not exist";
        }
    }

    /** Checks that no process holds a lock on a file. Also succeeds if the file does not exist. */
    @StoredName("probe.file-unlocked")
    record FileUnlockedProbe(String path) implements Probe {
        @Override
        public String describe() {
            return "no process holds a lock on " + path;
        }

        @Override
        public boolean waitsForServiceToStop() {
            return true;
        }
    }

    @StoredName("probe.systemd-unit-active")
    record SystemdUnitActiveProbe(String unit) implements Probe {
        @Override
        public String describe() {
            return unit + " is active";
        }
    }

    @StoredName("probe.systemd-unit-inactive")
    record SystemdUnitInactiveProbe(String unit) implements Probe {
        @Override
        public String describe() {
            return unit + " has stopped";
        }

        @Override
        public boolean waitsForServiceToStop() {
            return true;
        }
    }

    /**
     * Checks that a systemd property has the value from this run's drop-in and is not overridden by another drop-in.
     *
     * @param property the property name as shown by {@code systemctl show}
     * @param text the text that the value must contain, without double quotes
     */
    @StoredName("probe.systemd-unit-property")
    record SystemdUnitPropertyProbe(String unit, String property, String text) implements Probe {
        @Override
        public String describe() {
            return unit + " uses the " + property + " value from this run's drop-in file";
        }
    }

    /**
     * Checks that a program is running, and that each of its processes has loaded the current content of a file. The
     * flag of the process must name a file with that content, and the process must have started after the file last
     * changed. Processes in other network namespaces, such as those of ordinary pods, are ignored.
     *
     * @param flag the name of the flag, without leading dashes
     */
    @StoredName("probe.process-loaded-file")
    record ProcessLoadedFileProbe(String program, String flag, String path) implements Probe {
        @Override
        public String describe() {
            return "the " + program + " process runs with the current content of " + path;
        }
    }

    /** Checks that a command exits with status 0. */
    @StoredName("probe.exec")
    record ExecProbe(List<String> argv) implements Probe {
        public ExecProbe {
            argv = List.copyOf(argv);
        }

        @Override
        public String describe() {
            return OutputPolicy.current().showsCommands()
                    ? "`" + CommandText.formatCommandLine(argv) + "` succeeds"
                    : "a command succeeds";
        }
    }

    /** Checks that an HTTPS GET request returns status 200. The server is verified with a CA file on the host. */
    @StoredName("probe.https-health")
    record HttpsHealthProbe(String host, int port, String path, Optional<String> caFile) implements Probe {
        @Override
        public boolean runsOnController() {
            return true;
        }

        @Override
        public String describe() {
            return "https://" + UrlHostFormatter.formatHostForUrl(host) + ":" + port + path + " returns HTTP 200";
        }
    }
}
