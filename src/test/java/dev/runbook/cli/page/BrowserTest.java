package dev.runbook.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.UsageError;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.report.page.RunPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A page in a real browser, where one is installed: nothing is blocked or missing, all fits, and the keyboard is enough. */
@ResourceLock(ControlPlanes.NO_FLEET)
@Tag("slow")
class BrowserTest {
    private static final int TAB = 9;
    private static final int ENTER = 13;

    @TempDir
    private Path folder;

    @Test
    void theKeyboardIsEnough() throws IOException, UsageError, InterruptedException {
        var program = Chromium.program();
        assertThat(program).as("chromium is on the PATH").isPresent();
        var events = new SimulatedRuns(folder).restore("browser", _ -> {});
        var file =
                Files.writeString(folder.resolve("run.html"), RunPage.of(events, Optional.empty(), Optional.empty()));

        try (var browser = new Chromium(program.orElseThrow(), folder.resolve("profile"))) {
            var narrow = browser.open(file.toUri(), 400);
            var root = "document.documentElement";
            assertThat(browser.evaluate(narrow, root + ".scrollWidth - " + root + ".clientWidth"))
                    .isEqualTo("0");

            var page = browser.open(file.toUri(), 1400);
            browser.press(page, "Tab", TAB);
            assertThat(browser.evaluate(page, "document.activeElement.getAttribute('aria-label')"))
                    .startsWith("Step ");
            browser.press(page, "Enter", ENTER);
            assertThat(browser.evaluate(page, "location.hash")).startsWith("#step-");
            // From the step to which the link leads.
            browser.press(page, "Tab", TAB);
            assertThat(browser.evaluate(page, "document.activeElement.localName"))
                    .isEqualTo("summary");
            browser.press(page, "Enter", ENTER);
            assertThat(browser.evaluate(page, "document.activeElement.parentElement.open"))
                    .isEqualTo("true");

            assertThat(browser.complaints()).isEmpty();
        }
    }
}
