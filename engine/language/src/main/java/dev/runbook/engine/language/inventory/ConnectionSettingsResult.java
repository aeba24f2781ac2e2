package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import java.util.List;

/** The result of reading a host's connection variables. Errors are reported only if the host is used. */
public sealed interface ConnectionSettingsResult {
    record ValidSettings(HostConnectionConfig connection, List<Problem> warnings) implements ConnectionSettingsResult {
        public ValidSettings {
            warnings = List.copyOf(warnings);
        }
    }

    record InvalidSettings(List<Problem> problems) implements ConnectionSettingsResult {
        public InvalidSettings {
            problems = List.copyOf(problems);
        }
    }
}
