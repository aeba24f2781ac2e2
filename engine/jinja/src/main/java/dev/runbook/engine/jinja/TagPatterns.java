package dev.runbook.engine.jinja;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The patterns that find the tags of one syntax. They follow the lexer of Jinja 3.1.
 *
 * @param opening has one named group for each kind of tag, and the group {@code modifier} for a following sign
 */
record TagPatterns(
        Pattern opening, Pattern raw, Pattern rawEnd, Pattern commentEnd, Pattern blockEnd, Pattern variableEnd) {
    private static final TagPatterns DEFAULT = compile(TemplateSyntax.DEFAULT);

    private record Opening(String kind, String indentation, String text) {}

    static TagPatterns of(TemplateSyntax syntax) {
        return syntax.equals(TemplateSyntax.DEFAULT) ? DEFAULT : compile(syntax);
    }

    private static TagPatterns compile(TemplateSyntax syntax) {
        var blockEnd = toEnd(syntax.block(), "\\+?");
        return new TagPatterns(
                compileOpening(syntax),
                Pattern.compile("(?U)\\s*raw\\s*" + toEnd(syntax.block(), "")),
                Pattern.compile("(?U)" + Pattern.quote(syntax.block().start()) + "([-+]?)\\s*endraw\\s*" + blockEnd),
                Pattern.compile(toEnd(syntax.comment(), "\\+?")),
                Pattern.compile(blockEnd),
                Pattern.compile(toEnd(syntax.variable(), "")));
    }

    private static String toEnd(TemplateSyntax.Delimiters delimiters, String modifier) {
        var end = Pattern.quote(delimiters.end());
        return "(?U:-" + end + "\\s*|" + modifier + end + ")";
    }

    private static Pattern compileOpening(TemplateSyntax syntax) {
        var openings = new ArrayList<Opening>();
        openings.add(new Opening("variable", "", syntax.variable().start()));
        openings.add(new Opening("lineStatement", "(?md:^)[ \\t\\x0B]*", syntax.lineStatement()));
        openings.add(new Opening("lineComment", "(?Umd:(?:^|(?<=\\S))[^\\S\\n]*)", syntax.lineComment()));
        openings.add(new Opening("comment", "", syntax.comment().start()));
        openings.add(new Opening("block", "", syntax.block().start()));
        // One start string may begin with another, as <%= does with <%.
        openings.sort(Comparator.comparingInt(opening -> -opening.text().length()));
        var alternatives = new StringJoiner("|", "(?:", ")(?<modifier>[-+]?)");
        for (var opening : openings) {
            // The group of an unused prefix exists, but never matches.
            var pattern = opening.text().isEmpty() ? "(?!)" : opening.indentation() + Pattern.quote(opening.text());
            alternatives.add("(?<" + opening.kind() + ">" + pattern + ")");
        }
        return Pattern.compile(alternatives.toString());
    }
}
