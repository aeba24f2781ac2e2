package dev.runbook.engine.controller.reports.html;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that output from hosts is escaped on a page and that secrets are masked. */
class PageSafetyTest {
    private static final Instant AT = Instant.parse("2026-01-02T03:04:05Z");
    private static final String MARKUP = "<script>alert('\"&\u001B[31m')</script>";
    private static final OperationFailure FAILURE = new OperationFailure(
            "no access " + MARKUP,
            Optional.of("etcdctl --endpoints https://root:hunter2@etcd1"),
            OptionalInt.of(1),
            "password: hunter2");

    private static String renderPage() {
        var action = new SystemdUnitAction.StopUnit("etcd.service");
        var call = new RunEvent.RunInvocation(
                "restore.yml", List.of("inventory.yml"), Map.of("from", "https://root:hunter2@store/"), "/artifacts");
        var diff = UnifiedDiff.render(new FileDiff("/etc/etcd", "", "ETCD_PASSWORD=hunter2\n" + MARKUP + "\n"));
        var plan = new RunPlan(List.of(new RunPlan.Step(
                0,
                "Stop " + MARKUP,
                "stop-etcd",
                Set.of(StepExecutionRole.STOPS_MEMBERS),
                Map.of("etcd1", List.of(action)),
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));
        return RunReportPage.render(
                List.of(
                        new RunEvent.RunBegan(
                                AT, "20260102-030405-abcd", MARKUP, List.of("etcd1"), 1, call, Optional.empty()),
                        new RunEvent.RunPlanned(
                                AT,
                                plan,
                                Optional.of(new RunEvent.PlanReview(
                                        List.of(new RunEvent.FileEdit(0, "etcd1", "/etc/etcd", diff)),
                                        List.of(MARKUP)))),
                        new RunEvent.StepIntended(
                                AT,
                                0,
                                "Stop",
                                "stop-etcd",
                                Set.of(StepExecutionRole.STOPS_MEMBERS),
                                Map.of("etcd1", List.of(action))),
                        new RunEvent.ActionEnded(
                                AT, 0, "etcd1", 0, new ActionResult.FailedResult(FAILURE, Duration.ofSeconds(1))),
                        new RunEvent.RollbackBegan(
                                AT, new RunEvent.StopCause.ActionFailed(0, "Stop", "etcd1", "stop", FAILURE))),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void escapesMarkupInText() {
        assertThat(renderPage())
                .contains("&lt;script&gt;alert(&#39;&quot;&amp;\uFFFD[31m")
                .doesNotContain("<script", "\u001B");
    }

    @Test
    void forbidsUnescapedValuesAndUnquotedAttributesInTemplates() throws IOException {
        for (var directory : List.of("src/main/resources", "../../plugins/etcd/doctor/src/main/resources")) {
            try (var files = Files.walk(Path.of(directory))) {
                assertThat(files.filter(file -> file.toString().endsWith(".mustache")))
                        .isNotEmpty()
                        .allSatisfy(file -> assertThat(file)
                                .content(StandardCharsets.UTF_8)
                                .doesNotContainPattern("\\{\\{\\s*[{&=]")
                                .doesNotContain("={{"));
            }
        }
    }

    @Test
    void allowsOnlyEmbeddedStyleSheetInContentSecurityPolicy() throws NoSuchAlgorithmException {
        var page = renderPage();
        var style = page.substring(page.indexOf("<style>") + "<style>".length(), page.indexOf("</style>"));
        var hash = MessageDigest.getInstance("SHA-256").digest(style.getBytes(StandardCharsets.UTF_8));
        assertThat(page)
                .contains("content=\"default-src 'none'; style-src 'sha256-"
                        + Base64.getEncoder().encodeToString(hash) + "'; base-uri 'none'; form-action 'none'\"");
    }

    @Test
    void rejectsViewWithMissingTemplateValue() {
        record Empty() {}
        assertThatThrownBy(() -> HtmlTemplate.load("failure").render("title", new Empty()))
                .hasMessageContaining("'host'");
        assertThatThrownBy(() -> HtmlTemplate.load("warnings").render("title", new Empty()))
                .hasMessageContaining("warnings");
    }

    @Test
    void masksSecretsInHtmlPage() {
        assertThat(renderPage()).doesNotContain("hunter2").contains("root:********@etcd1", "ETCD_PASSWORD=********");
    }
}
