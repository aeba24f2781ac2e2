package dev.runbook.language.bind;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.formats.jinja.JinjaException;
import dev.runbook.formats.jinja.JinjaTemplate;
import dev.runbook.formats.yaml.YamlDocument;
import dev.runbook.inventory.source.TextFile;
import dev.runbook.language.expression.JinjaContext;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the template files of one parameter. Methods return empty after reporting an error. */
record TemplateFiles(SourcePosition position, Consumer<Problem> problems) {
    static boolean isJinja(Path path) {
        return path.toString().endsWith(".j2");
    }

    Optional<String> read(Path path) {
        return switch (TextFile.read(path, path.toString())) {
            case TextFile.FileContents(var _, var content) -> Optional.of(content);
            case TextFile.UnreadableFile(var problem) -> {
                problems.accept(Problem.at(
                        position,
                        problem.code(),
                        problem.summary(),
                        "specify a UTF-8 text file. A relative path starts in the directory of the runbook"));
                yield Optional.empty();
            }
        };
    }

    Optional<JinjaTemplate> parseJinja(Path path) {
        if (!isJinja(path)) {
            problems.accept(Problem.at(
                    position,
                    "expression-not-allowed",
                    "the path of a template can contain expressions only if it ends in .j2",
                    "use one step for each template, and select the step with a \"when\" condition"));
            return Optional.empty();
        }
        try {
            return read(path)
                    .map(text -> JinjaTemplate.parseFile(YamlDocument.createStringScalar(path.toString(), text)));
        } catch (JinjaException e) {
            problems.accept(JinjaContext.toProblem(e, "", position));
            return Optional.empty();
        }
    }
}
