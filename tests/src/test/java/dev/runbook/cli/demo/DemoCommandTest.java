package dev.runbook.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the demo command without the {@code demo} module on the class path, as in the release packages. */
@Tag("slow")
class DemoCommandTest {
    @TempDir
    private Path state;

    @ParameterizedTest
    @ValueSource(strings = {"--install", "--kubernetes"})
    void refusesOptionsThatNeedContainers(String option) {
        var result = new CliRunner(state).run("demo", option).expect(ExitCode.BAD_INPUT);

        assertThat(result.stderr())
                .contains(
                        "does not include the container demo", "`./runbook demo " + option + "` in a source checkout");
        assertThat(result.stdout()).isEmpty();
    }

    @Test
    void explainsWhyDemoFallsBackToSimulatedHosts() {
        var result = new CliRunner(state).run("demo").expect(ExitCode.DONE);

        assertThat(result.stderr()).contains("Using simulated nodes, because this package does not include");
        assertThat(result.stdout()).contains("The restore completed as planned");
    }

    @Test
    void rejectsSimulateOptionCombinedWithKubernetesOption() {
        var result =
                new CliRunner(state).run("demo", "--simulate", "--kubernetes").expect(ExitCode.BAD_INPUT);

        assertThat(result.stderr()).contains("cannot be combined with --simulate");
    }
}
