package dev.runbook.api.model;

import java.util.BitSet;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the secrets in a text for {@link SecretMasker}. The scanner does not parse the text, because its format is
 * unknown and it may be truncated. The text is untrusted, so the patterns are bounded or possessive.
 */
final class SecretScanner {
    private static final String NAME = "(?<![\\w.-])(?<name>[\\w.-]{2,100}+)";

    /** The secrets that are recognizable without a name. Each pattern captures the secret as its first group. */
    private static final List<SecretFormat> SECRET_FORMATS = List.of(
            new SecretFormat(
                    List.of("-----BEGIN"),
                    "(?s)-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY[A-Z ]{0,6}-----(.*?)(?:-----END |\\z)"),
            // The password in a URL, unless the digits after the colon are a port.
            new SecretFormat(
                    List.of("@"),
                    "://[^\\s/:,\"'\\[]{0,100}+:(?!\\d{1,5}[/,?])([^\\s\"']{1,200}?)" + "@(?![^\\s/\"'@]{0,200}+@)"),
            new SecretFormat(List.of("@"), "://([\\w-]{20,200}+)@"),
            // The password in a Go database address, and in the user option of clients such as curl.
            new SecretFormat(List.of("@"), "\\w:([^\\s:\"']{1,200})@(?:tcp|unix)\\("),
            new SecretFormat(
                    List.of("-u", "CTL_USER"),
                    "(?:(?<![\\w-])(?:-u |--user[ =])|CTL_USER=)[\"']?(?!system:)[A-Za-z][\\w.@-]{0,100}+"
                            + ":([^\\s\"'$][^\\s\"']*+)"),
            new SecretFormat(
                    List.of("r ", "R "),
                    "\\b(?i:bearer) ++(?![A-Za-z][a-z-]{0,19}+(?![\\w+/=~]|\\.\\w))(\\w[\\w+/=.~-]{5,}+)"),
            new SecretFormat(List.of("$"), "(\\$(?:[156y]|2[aby]|apr1|argon2id?)\\$[\\w./$=,+]{20,}+)"),
            // A line of a .pgpass file.
            new SecretFormat(
                    List.of(":"), "(?m)^[\\w.*-]++:(?:\\d{4,5}|\\*):[A-Za-z*][\\w-]*+:[A-Za-z*][\\w-]*+:(\\S++)$"),
            new SecretFormat(List.of("hooks.slack"), "hooks\\.slack\\.com/\\w++/([\\w/]++)"),
            // A JSON Web Token, a kubeadm bootstrap token, an age identity, and tokens with the prefix of a provider.
            new SecretFormat(
                    List.of(".", "-", "IA", "AIza", "gh", "github", "k_"),
                    "(?<![\\w.-])(eyJ[\\w-]{10,}+\\.[\\w-]{10,}+\\.[\\w-]*+"
                            + "|[a-z0-9]{6}\\.(?=[a-z]{0,15}+\\d)[a-z0-9]{16}(?![\\w-]|\\.\\w)|A[KS]IA[A-Z2-7]{16}\\b"
                            + "|(?:AGE-SECRET-KEY-1|gh[opsur]_|github_pat_|glpat-|xox[abeprs]-|hv[sb]\\.|[rs]k_(?:live|test)_"
                            + "|sk-(?:proj|ant)-|AIza)[\\w-]{20,}+)"));

    private static final Pattern ASSIGNMENT = Pattern.compile(
            NAME + "(?:\\\\?[\"']]?)?[ \\t]*+(?<sign>=>|[!=]=(?= ?[\"'])|(?::{1,3}|[?+.])?=(?!=)|:(?!//|:))[ \\t]*+");

    /** Matches a flag whose value is the next word of a command line, or the next item of a YAML or JSON list. */
    private static final Pattern FLAG = Pattern.compile("(?<![\\w.-])--?(?<name>[A-Za-z][\\w.-]{1,100}+)"
            + "(?:[\"']?(?:\\R[ \\t]*+- |,\\s*+(?=[\"']))|[ \\t]++)(?![\"']?-)");

    /** Matches a line that consists of a name and one value, as in redis.conf, or the password in a .netrc file. */
    private static final Pattern DIRECTIVE =
            Pattern.compile("(?m)(?:^[ \\t]*+|\\b(?:login|\\w{1,20}_header) (?:\\S{1,100}+ )??)" + NAME
                    + "[ \\t]++(?=(?:\"[^\"\\n]*+\"|[^\\s=:]\\S*+);?[ \\t]*+$)");

    /** Matches a function call whose arguments are a name and a value, such as {@code define('DB_PASSWORD', 'x')}. */
    private static final Pattern CALL = Pattern.compile("\\( ?[\"']" + NAME + "[\"'],[ \\t]*+(?=[\"'])");

    private static final Pattern XML_ELEMENT = Pattern.compile("<" + NAME + "(?: [^<>]{0,200}+)?>([^<]++)</");
    private static final Pattern LINE_PREFIX =
            Pattern.compile("[\\s#;$-]*+(?:export |set |Environment=)?(?:\\S*/)?[\"']?");
    private static final Pattern BLOCK_HEADER = Pattern.compile("(?:[!&]\\S++ *+)*+([|>][+\\d-]{0,2})?\\s*+(?:#.*)?");
    private static final Pattern MAPPING_ENTRY = Pattern.compile("(?:- )?[\"']?([\\w./-]++)[\"']?:(?: ++|$)");
    private static final Pattern FLOW_VALUE = Pattern.compile("[^\\s{\\[$][^\\n{}]{0,200}?(?=, | ?})");
    private static final Pattern ITEM_BOUNDARY = Pattern.compile("[{}]\\s*+,|/>|\\n\\s*+- ");
    private static final Pattern AUTH_SCHEME = Pattern.compile("(?i)(?:bearer|basic|token|digest|negotiate) ++");
    private static final Pattern WORD =
            Pattern.compile("[(\\[]?(?:[A-Za-z][a-z'/-]{0,19}|[A-Z]{2,3})[.,:;)\\]]*|\\w+:");
    private static final Pattern WORD_AFTER_FLAG = Pattern.compile(
            "(?:a|and|are|can|cannot|flag|for|has|if|in|instead|is|must|not|option|or|requires|should|to|was|when|will"
                    + "|with|without)[.,:]?");

    /** The distance from the start of its line beyond which a name is not taken for the first word of the line. */
    private static final int MAX_LINE_PREFIX = 200;

    private final String text;
    private final BitSet secret = new BitSet();

    /** A range of the text, with an exclusive end. */
    private record Span(int start, int end) {}

    /** A pattern whose every match contains one of the markers. Most texts have none, and need not be searched. */
    private record SecretFormat(List<String> markers, Pattern pattern) {
        SecretFormat(List<String> markers, String pattern) {
            this(markers, Pattern.compile(pattern));
        }

        List<MatchResult> findIn(String text) {
            for (var marker : markers) {
                if (text.contains(marker)) {
                    return pattern.matcher(text).results().toList();
                }
            }
            return List.of();
        }
    }

    private SecretScanner(String text) {
        this.text = text;
    }

    /** Returns the indexes of the characters that belong to a secret, without line breaks and indentation. */
    static BitSet findSecretCharacters(String text) {
        var scanner = new SecretScanner(text);
        SECRET_FORMATS.forEach(format ->
                format.findIn(text).forEach(found -> scanner.mark(new Span(found.start(1), found.end(1)))));
        if (SettingName.mayContainNameOfSecret(text)) {
            scanner.scanAssignments();
            scanner.scanValuesWithoutSign();
        }
        ConfigurationConventions.INSTALLED.forEach(
                conventions -> conventions.findSecretMappings(text).forEach(scanner::scanSecretMapping));
        return scanner.secret;
    }

    private void scanAssignments() {
        var assignments = ASSIGNMENT.matcher(text).results().toList();
        for (int index = 0; index < assignments.size(); index++) {
            var assignment = assignments.get(index);
            if (secret.get(assignment.start())) {
                continue;
            }
            var name = SettingName.parse(assignment.group("name"));
            if (name.words().equals("value")) {
                for (int other : new int[] {index - 1, index + 1}) {
                    if (other >= 0 && other < assignments.size()) {
                        scanNameValuePair(assignments.get(other), assignment);
                    }
                }
            } else {
                scanAssignment(name, assignment);
            }
        }
    }

    /** Scans an entry whose name and value are separate fields, such as an environment variable of a container. */
    private void scanNameValuePair(MatchResult name, MatchResult value) {
        var between = ITEM_BOUNDARY
                .matcher(text)
                .region(Math.min(name.end(), value.end()), Math.max(name.start(), value.start()));
        if (name.group("name").matches("(?i)name|key") && !between.find()) {
            scanAssignment(SettingName.parse(read(findValue(name.end()))), value);
        }
    }

    private void scanAssignment(SettingName name, MatchResult assignment) {
        if (!name.canHoldSecret()) {
            return;
        }
        int start = assignment.end();
        boolean colon = assignment.group("sign").equals(":");
        char before = charAt(assignment.start() - 1);
        boolean enclosed = isQuote(before) && charAt(assignment.end("name")) != before && !isQuotedName(assignment);
        var flowValue = FLOW_VALUE.matcher(text).region(start, text.length());
        if (isQuote(charAt(start)) ? !(enclosed && charAt(start) == before) : text.startsWith("\\\"", start)) {
            markIfSecret(name, findQuotedValue(start));
        } else if (enclosed) {
            if (!(colon && isStartOfMessage(start) && name.isSingleWord() && !name.isPassword())) {
                markIfSecret(name, new Span(start, Math.min(findClosingQuote(start, "" + before), findLineEnd(start))));
            }
        } else if (beginsLine(assignment) && !(colon && isErrorAboutFile(assignment))) {
            scanRestOfLine(name, assignment, colon);
        } else if (colon && startsEntry(assignment) && flowValue.lookingAt()) {
            markIfSecret(name, new Span(start, flowValue.end()));
        } else if (charAt(start) == '[') {
            markIfSecret(name, new Span(start + 1, Math.min(findClosingQuote(start, "]"), findLineEnd(start))));
        } else if (charAt(start) != '{' && (colon || !isEmptyAssignment(assignment))) {
            var value = findWord(skipAuthScheme(start), before == '?' || before == '&' ? "&" : "");
            if (!(colon && isSentence(name, assignment, value))) {
                markIfSecret(name, value);
            }
        }
    }

    /** Returns whether a name follows the opening brace or a comma of a mapping. */
    private boolean startsEntry(MatchResult assignment) {
        return charAt(assignment.start() - 1) == '{' || text.startsWith(", ", assignment.start() - 2);
    }

    private boolean isQuotedName(MatchResult assignment) {
        return charAt(assignment.end("name")) == '\\';
    }

    /** Returns whether an assignment has the form {@code a= b}, in which the next word is not the value. */
    private boolean isEmptyAssignment(MatchResult assignment) {
        return charAt(assignment.end() - 1) == ' ' && charAt(assignment.start("sign") - 1) != ' ';
    }

    /** Returns whether a line has the form {@code /run/secrets/token: No such file or directory}. */
    private boolean isErrorAboutFile(MatchResult assignment) {
        return charAt(assignment.start() - 1) == '/' && isStartOfMessage(assignment.end());
    }

    private boolean isStartOfMessage(int start) {
        var first = findWord(start, "");
        return isWord(first) && isFollowedByWord(first) && skipAuthScheme(start) == start;
    }

    /** Returns whether a colon is the punctuation of a message, as in "failed to get token: connection refused". */
    private boolean isSentence(SettingName name, MatchResult assignment, Span value) {
        char before = charAt(assignment.start() - 1);
        if (charAt(assignment.end() - 1) == ':') {
            // A name such as system:bootstrap-token:abcdef, or a host with a port.
            return before == ':' || before == '/' || read(value).matches("\\d{1,5}\\W*");
        }
        return !startsEntry(assignment)
                && value.start() == assignment.end()
                && isWord(value)
                && (isFollowedByWord(value) || before == '/' || (name.isSingleWord() && !name.isPassword()));
    }

    private boolean beginsLine(MatchResult assignment) {
        int start = assignment.start();
        int from = start;
        while (from > 0 && start - from < MAX_LINE_PREFIX && !isLineBreak(charAt(from - 1))) {
            from--;
        }
        // A flag is followed by other flags, unless it is an item of a YAML list.
        return start - from < MAX_LINE_PREFIX
                && (charAt(start) != '-' || text.startsWith("- ", start - 2))
                && LINE_PREFIX.matcher(text).region(from, start).matches();
    }

    /** Scans the unquoted value of a line in a configuration file. The value may continue on the following lines. */
    private void scanRestOfLine(SettingName name, MatchResult assignment, boolean yaml) {
        int start = assignment.end();
        int end = findLineEnd(start);
        var header = BLOCK_HEADER.matcher(text).region(start, end);
        int column = assignment.start() - findLineStart(assignment.start());
        if (yaml && header.matches()) {
            if (name.namesSecret()) {
                scanIndentedLines(name, end, column, header.group(1) == null);
            }
            return;
        }
        char first = charAt(start);
        if (first == '[' && !text.substring(start, end).contains("]")) {
            markIfSecret(name, new Span(start + 1, findClosingQuote(start, "]")));
            return;
        }
        if (first == '{' && read(new Span(start, end)).matches("\\{(?:\\s*|\\W*[\\w-]+\"?: .*)")) {
            // The entries of a mapping are scanned by their own names.
            return;
        }
        while (charAt(end - 1) == '\\' && end < text.length()) {
            end = findLineEnd(end + 1);
        }
        // A switch or a reference can be followed by a comma or a comment.
        var value = new Span(skipAuthScheme(start), end);
        boolean endsAfterWord = read(value).matches("\\S++(?:\\s++#.*)?");
        if (name.isSecretValue(read(endsAfterWord ? findWord(value.start(), "") : value)
                        .strip())
                && markIfSecret(name, name.namesSecret() ? value : findWord(value.start(), ""))
                && yaml) {
            scanIndentedLines(name, end, column, true);
        }
    }

    /**
     * Marks the YAML lines that belong to the key at a column.
     *
     * @param structured whether the lines can be mapping entries, which inherit the name of their parent
     */
    private void scanIndentedLines(SettingName name, int from, int column, boolean structured) {
        int childColumn = -1;
        for (int end = from; end < text.length(); ) {
            int lineStart = end + 1;
            end = findLineEnd(lineStart);
            int start = skipBlanks(lineStart);
            boolean item = structured && text.startsWith("- ", start);
            if (start >= end || (structured && charAt(start) == '#')) {
                continue;
            }
            if (start - lineStart + (item ? 1 : 0) <= column) {
                return;
            }
            int contentColumn = start - lineStart + (item ? 2 : 0);
            childColumn = childColumn < 0 ? contentColumn : childColumn;
            var entry = MAPPING_ENTRY.matcher(text).region(start, end);
            if (!structured) {
                mark(new Span(start, end));
            } else if (contentColumn == childColumn && entry.lookingAt()) {
                var child = SettingName.parse(name.words() + " " + entry.group(1));
                if (!BLOCK_HEADER.matcher(text).region(entry.end(), end).matches()) {
                    markIfSecret(child, new Span(entry.end(), end));
                } else if (child.namesSecret() && "|>".indexOf(charAt(entry.end())) >= 0) {
                    scanIndentedLines(child, end, contentColumn, false);
                }
            } else if (contentColumn == childColumn) {
                markIfSecret(name, new Span(item ? start + 2 : start, end));
            }
        }
    }

    private void scanValuesWithoutSign() {
        for (var pattern : List.of(FLAG, DIRECTIVE, CALL)) {
            pattern.matcher(text).results().forEach(found -> {
                var name = SettingName.parse(found.group("name"));
                if (name.canHoldSecret() && !secret.get(found.end())) {
                    var value = findValue(found.end());
                    boolean prose = pattern.equals(DIRECTIVE)
                            ? name.words().matches("(?:token|secret|credential|authorization|cookie)s?")
                                    && isWord(value)
                            : WORD_AFTER_FLAG.matcher(read(value)).matches();
                    if (!prose) {
                        markIfSecret(name, value);
                    }
                }
            });
        }
        XML_ELEMENT
                .matcher(text)
                .results()
                .forEach(found ->
                        markIfSecret(SettingName.parse(found.group("name")), new Span(found.start(2), found.end(2))));
    }

    /** Marks every value in the mappings that have the given key. */
    private void scanSecretMapping(String key) {
        var mapping = Pattern.compile("\\b" + Pattern.quote(key) + "\"?: *+(?:\\{([^{}]*+)}|(?=\\R))");
        mapping.matcher(text).results().forEach(data -> {
            if (data.start(1) >= 0) {
                mark(new Span(data.start(1), data.end(1)));
                return;
            }
            int column = data.start() - findLineStart(data.start());
            int keyColumn = Integer.MAX_VALUE;
            for (int end = data.end(); end < text.length(); ) {
                int lineStart = end + 1;
                end = findLineEnd(lineStart);
                int start = skipBlanks(lineStart);
                if (start >= end) {
                    continue;
                }
                if (start - lineStart <= column) {
                    return;
                }
                keyColumn = Math.min(keyColumn, start - lineStart);
                var entry = MAPPING_ENTRY.matcher(text).region(start, end);
                var value = new Span(start - lineStart == keyColumn && entry.lookingAt() ? entry.end() : start, end);
                markIfSecret(new SettingName("password"), value);
            }
        });
    }

    private Span findValue(int start) {
        return isQuote(charAt(start)) || text.startsWith("\\\"", start) ? findQuotedValue(start) : findWord(start, "");
    }

    /** Returns the text between a pair of quotes. If the closing quote is missing, the value ends with its line. */
    private Span findQuotedValue(int start) {
        var quote = text.substring(start, start + (charAt(start) == '\\' ? 2 : 1));
        if (text.startsWith(quote.repeat(3), start)) {
            quote = quote.repeat(3);
        }
        int from = start + quote.length();
        int end = findClosingQuote(from, quote);
        return new Span(from, end == text.length() ? findLineEnd(from) : end);
    }

    private int findClosingQuote(int from, String quote) {
        for (int index = from; index < text.length(); index++) {
            if (quote.equals("'") && index > from && text.startsWith("''", index)) {
                index++;
            } else if (text.startsWith(quote, index)) {
                return index;
            } else if (charAt(index) == '\\' && !quote.equals("'")) {
                index++;
            }
        }
        return text.length();
    }

    /** Returns an unquoted value within a line, without the punctuation of the list or string that contains it. */
    private Span findWord(int start, String separators) {
        int end = start;
        while (end < text.length()
                && !Character.isWhitespace(charAt(end))
                && separators.indexOf(charAt(end)) < 0
                && !text.startsWith("\\n", end)
                && !text.startsWith("\",", end)) {
            end++;
        }
        boolean reference = charAt(start) == '$' || charAt(start) == '(';
        while (end > start && (reference ? ",;\"'" : ",;)]}\"'\\").indexOf(charAt(end - 1)) >= 0) {
            end--;
        }
        return new Span(start, end);
    }

    private int skipAuthScheme(int start) {
        var scheme = AUTH_SCHEME.matcher(text).region(start, text.length());
        return scheme.lookingAt() ? scheme.end() : start;
    }

    private boolean markIfSecret(SettingName name, Span value) {
        var credential = new Span(Math.min(skipAuthScheme(value.start()), value.end()), value.end());
        boolean isSecret = name.isSecretValue(read(credential).strip());
        if (isSecret) {
            mark(credential);
        }
        return isSecret;
    }

    /** Marks a range, except for the whitespace at the start and at the end of each line. */
    private void mark(Span span) {
        int start = span.start();
        while (start < span.end()) {
            if (Character.isWhitespace(charAt(start))) {
                start++;
                continue;
            }
            int last = start;
            for (int index = start; index < span.end() && !isLineBreak(charAt(index)); index++) {
                last = Character.isWhitespace(charAt(index)) ? last : index;
            }
            secret.set(start, last + 1);
            start = last + 1;
        }
    }

    private boolean isWord(Span span) {
        return WORD.matcher(read(span)).matches();
    }

    private boolean isFollowedByWord(Span span) {
        return charAt(span.end()) == ' ' && charAt(span.end() + 1) > ' ';
    }

    private int findLineStart(int index) {
        return text.lastIndexOf('\n', index - 1) + 1;
    }

    private int findLineEnd(int from) {
        int end = from;
        while (!isLineBreak(charAt(end))) {
            end++;
        }
        return end;
    }

    private int skipBlanks(int from) {
        int end = from;
        while (charAt(end) == ' ' || charAt(end) == '\t') {
            end++;
        }
        return end;
    }

    private String read(Span span) {
        return text.substring(span.start(), span.end());
    }

    /** Returns the character at an index, or a line feed if the index is outside the text. */
    private char charAt(int index) {
        return index >= 0 && index < text.length() ? text.charAt(index) : '\n';
    }

    private static boolean isQuote(char character) {
        return character == '"' || character == '\'' || character == '`';
    }

    private static boolean isLineBreak(char character) {
        return character == '\n' || character == '\r';
    }
}
