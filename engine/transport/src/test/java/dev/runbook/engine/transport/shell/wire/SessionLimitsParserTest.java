package dev.runbook.engine.transport.shell.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.SessionLimits;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The listings have the format of sudo 1.9.16. */
class SessionLimitsParserTest {
    private static SessionLimits parse(String marker, String text) {
        var parser = new SessionLimitsParser();
        parser.add(ShellOutputDelimiter.parse(marker, text));
        return parser.parse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        use_pty                              | ''                                       | ''  | ALL         | 0
        command_timeout=30                   | ''                                       | ''  | ALL         | 30
        command_timeout=30, !command_timeout | ''                                       | ''  | ALL         | 0
        command_timeout=30                   | Defaults>root command_timeout=1h30m      | ''  | ALL         | 5400
        use_pty                              | Defaults!/usr/bin/sh command_timeout=9   | ''  | ALL         | 9
        use_pty                              | Defaults!/usr/bin/ssh command_timeout=9  | ''  | ALL         | 0
        use_pty                              | Defaults>postgres command_timeout=9      | ''  | ALL         | 0
        command_timeout=30                   | ''                                       | 120 | ALL         | 120
        command_timeout=30                   | ''                                       | 5   | /usr/bin/ls | 30
        """)
    void findsTimeoutThatAppliesToShell(String defaults, String specific, String timeout, String command, int seconds) {
        var listing =
                """
            Matching Defaults entries for ops on cp1:
                env_reset, %s

            Runas and Command-specific defaults for ops:
                %s

            User ops may run the following commands on cp1:

            Sudoers entry: /etc/sudoers.d/ops
                RunAsUsers: ALL
                Commands:
            \tALL

            Sudoers entry: /etc/sudoers.d/other
                RunAsUsers: ALL
            %s    Commands:
            \t%s
            """.formatted(defaults, specific, timeout.isEmpty() ? "" : "    Timeout: " + timeout + "\n", command);
        assertThat(parse("sudo-rules", listing).commandTimeout().orElse(Duration.ZERO))
                .hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({
        "ops, '', false",
        "ops, KillUserProcesses=yes, true",
        "root, KillUserProcesses=yes, false",
        "ops, KillUserProcesses=yes;KillUserProcesses=no, false",
        "ops, KillUserProcesses=yes;KillExcludeUsers=root ops, false",
        "ops, KillOnlyUsers=ops, true",
        "ops, KillUserProcesses=yes;KillOnlyUsers=guest, false"
    })
    void findsWhetherLogindEndsProcessesOfUser(String user, String settings, boolean kills) {
        assertThat(parse("logind " + user, settings.replace(';', '\n')).killsProcesses())
                .isEqualTo(kills);
    }
}
