package dev.runbook.engine.controller.reports.sarif;

import dev.runbook.GoldenFiles;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SarifReportTest {

    @Test
    void rendersProblemsWithTheirRules() throws IOException {
        var problems = List.of(
                Problem.at(
                        new SourcePosition("re store.yml", 3, 5, 10, "    stopp-etcd:"),
                        "unknown-step",
                        "there is no step type \"stopp-etcd\"",
                        "did you mean stop-etcd?"),
                Problem.at(new SourcePosition("/etc/hosts.yml", 1, 1, 1, "x"), "RB109", "a lint rule is violated", "")
                        .asWarning(),
                Problem.onCommandLine("unknown-tag", "no step has the tag \"x\"", ""));
        GoldenFiles.assertMatches(
                "report/sarif.json",
                SarifReport.render("0.1.0", Path.of("/w/repo"), Path.of("/w/repo/ops"), "restore.yml", problems));
    }

    @Test
    void rendersValidDocumentWhenThereAreNoProblems() throws IOException {
        GoldenFiles.assertMatches(
                "report/sarif-empty.json",
                SarifReport.render("0.1.0", Path.of("/w"), Path.of("/w"), "restore.yml", List.of()));
    }
}
