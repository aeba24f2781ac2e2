package dev.runbook.cli.testing;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.testing.SourceTexts.Text;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The {@code runbook} commands in Java source code. An expression that is not a literal appears as {@code VALUE}.
 *
 * @param built the commands that are built with {@link SuggestedCommand}, in backticks
 * @param spelledOut the strings outside annotations that contain a connecting command with arguments
 */
public record CommandsInSource(List<Text> built, List<Text> spelledOut) {
    private static final String VALUE = "VALUE";
    private static final Pattern CONNECTING_COMMAND = Pattern.compile(
            "\\brunbook (?>apply|plan(?! show)|resume|rollback|revert|unlock|doctor|history undo|history|undelete|facts"
                    + "|inventory discover|runs clean|runs(?= -)) |`runbook VALUE|-i INVENTORY");

    private static @Nullable CommandsInSource mainCode;

    /** Returns the commands in the shipped code, which is parsed only once. */
    public static synchronized CommandsInSource scanMainCode() throws IOException {
        if (mainCode == null) {
            mainCode = scan(SourceTexts.sourcesByFile());
        }
        return mainCode;
    }

    public static CommandsInSource scan(List<Text> sources) throws IOException {
        var files = sources.stream()
                .map(source -> SimpleJavaFileObject.forSource(URI.create(source.file()), source.text()))
                .toList();
        var task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, null, List.of("-proc:none"), null, files);
        var scanner = new CommandScanner();
        for (var unit : task.parse()) {
            scanner.scan(unit, unit.getSourceFile().getName());
        }
        return new CommandsInSource(List.copyOf(scanner.built), List.copyOf(scanner.spelledOut));
    }

    private static final class CommandScanner extends TreeScanner<@Nullable Void, String> {
        private final List<Text> built = new ArrayList<>();
        private final List<Text> spelledOut = new ArrayList<>();

        @Override
        public @Nullable Void scan(@Nullable Tree tree, String file) {
            if (tree == null || tree instanceof AnnotationTree) {
                return null;
            }
            var text = evaluateText(tree);
            if (CONNECTING_COMMAND.matcher(text).find()) {
                spelledOut.add(new Text(file, text));
                return null;
            }
            var command = evaluateCommand(tree);
            if (command.isPresent()) {
                built.add(new Text(file, command.get().inBackticks()));
                return null;
            }
            return super.scan(tree, file);
        }
    }

    private static String evaluateText(Tree tree) {
        if (tree instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
            return evaluateText(sum.getLeftOperand()) + evaluateText(sum.getRightOperand());
        }
        return tree instanceof LiteralTree literal && literal.getValue() instanceof String text ? text : VALUE;
    }

    /** Evaluates a chain of calls that starts with a factory method and a known subcommand. */
    private static Optional<SuggestedCommand> evaluateCommand(Tree tree) {
        if (!(tree instanceof MethodInvocationTree call && call.getMethodSelect() instanceof MemberSelectTree method)) {
            return Optional.empty();
        }
        var name = method.getIdentifier().toString();
        var arguments =
                call.getArguments().stream().map(CommandsInSource::evaluateText).toList();
        var receiver = method.getExpression();
        if (receiver instanceof IdentifierTree type && type.getName().contentEquals("SuggestedCommand")) {
            if (name.equals("apply")) {
                return Optional.of(SuggestedCommand.apply(arguments.getFirst()));
            }
            return name.equals("of") && !arguments.getFirst().equals(VALUE)
                    ? Optional.of(SuggestedCommand.of(arguments))
                    : Optional.empty();
        }
        return evaluateCommand(receiver).map(command -> switch (name) {
            case "with" -> command.with(arguments);
            case "withInputs" -> command.withInputs(arguments);
            case "withUnreachable" -> command.withUnreachable(arguments);
            case "withInventory", "withInventories" -> command.withInventory();
            default -> command;
        });
    }
}
