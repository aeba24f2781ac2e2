package dev.runbook.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputPolicyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            db_password   | tulip  | mysql -ptulip       | mysql -p********
            db_password   | it's   | echo 'it'\\''s'     | echo '********'
            db_password   | a$ b   | login 'a$' b        | login '********
            apiKey        | a/b c  | ?x=a/b%20c          | ?x=********
            API_TOKEN     | tulip  | Basic dHVsaXA=      | Basic ********
            db_password   | ab     | table ab            | table ********
            db_password   | true   | it is true          | it is true
            use_password  | 1      | status 1            | status 1
            set_password  | always | always runs         | always runs
            db_password   | tulip-471 | dTp0dWxpcC00NzE= | dTp0********NzE=
            password_file | /a/b.c | read /a/b.c         | read /a/b.c
            db_user       | tulip  | hello tulip         | hello tulip
            """)
    void masksValueIfItsNameMakesItSecret(String name, String value, String text, String expected) {
        var policy = new OutputPolicy();
        policy.addIfSecret(name, value);

        assertThat(policy.mask(text)).isEqualTo(expected);
    }

    @Test
    void neverMasksInsideSuggestedCommand() {
        var masked = SuggestedCommand.Invocation.NONE.run(() -> {
            OutputPolicy.current().addIfSecret("db_password", "prod");
            var command = SuggestedCommand.of("doctor", "-i", "prod.yml");
            return OutputPolicy.current().mask("prod failed; run " + command.inBackticks());
        });

        assertThat(masked).isEqualTo("******** failed; run `runbook doctor -i prod.yml`");
    }
}
