package dev.runbook.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.runbook.api.model.SecretText;
import dev.runbook.engine.testkit.StepContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IniValueStepTest {
    @Test
    void changesOnlyTheKeyInItsOwnSection() {
        var edit = new IniValueStep.SetValue("b", "port", SecretText.of("2"));

        assertThat(edit.apply("[a]\nport=1\n[b]\nhost=x\nport=1\n[c]\nport=1\n", "2"))
                .isEqualTo("[a]\nport=1\n[b]\nhost=x\nport = 2\n[c]\nport=1\n");
        assertThat(edit.apply("[a]\nport=1", "2")).isEqualTo("[a]\nport=1\n[b]\nport = 2\n");
    }

    @Test
    void keepsLayoutAndRefusesAmbiguousFile() {
        var edit = new IniValueStep.SetValue("b", "port", SecretText.of("2"));
        assertThat(edit.apply("\uFEFF[b]\r\n [c]\r\nport=1\r\n", "2"))
                .isEqualTo("\uFEFF[b]\r\nport = 2\r\n [c]\r\nport=1\r\n");
        assertThatIllegalArgumentException().isThrownBy(() -> edit.apply("[b]\nport=1\nport=3\n", "2"));
        assertThatIllegalArgumentException().isThrownBy(() -> edit.apply("[b]\n[c]\n[b]\nport=1\n", "2"));
    }

    @Test
    @Tag("slow")
    void editsPublicAndPrivateFiles() throws Exception {
        StepContract.forSteps("""
            - ini-value: {path: $DIR/app.ini, section: server, key: port, value: "81"}
            - ini-value: {path: $DIR/db.ini, section: client, key: token, value: "{{ inputs.token }}"}
            """)
                .withFile("app.ini", "[server]\nport = 80\n")
                .withPrivateFile("db.ini", "[client]\npassword = correct-horse\n")
                .withSecret("token", "battery-staple")
                .verify();
    }
}
