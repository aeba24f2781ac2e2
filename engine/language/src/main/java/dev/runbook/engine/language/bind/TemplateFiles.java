package dev.runbook.engine.language.bind;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.language.expression.ExpressionTemplateParser;
import dev.runbook.engine.language.expression.Template;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the template files of one parameter.
 *
 * @param step the index of the step that has the parameter
 */
record TemplateFiles(SourcePosition position, ExpressionTemplateParser parser, int step) {
    /** Parses a template file. Returns empty after reporting an error. */
    Optional<Template> parse(Path path, Consumer<Problem> problems) {
        var hint = "specify a UTF-8 text file. A relative path starts in the directory of the runbook";
        return TextFile.readContent(
                        path,
                        path.toString(),
                        problem -> problems.accept(Problem.at(position, problem.code(), problem.summary(), hint)))
                .flatMap(content -> parser.withProblems(problems)
                        .parseFile(YamlDocument.createStringScalar(path.toString(), content), step));
    }
}
