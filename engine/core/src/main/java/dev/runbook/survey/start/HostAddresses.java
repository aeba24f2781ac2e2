package dev.runbook.survey.start;

import dev.runbook.model.Answer;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A host's own addresses, as its kernel has them. */
public final class HostAddresses {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int LARGEST = 1 << 20;
    private static final List<Query> TABLES = List.of(
            new Query.ReadText("/proc/net/fib_trie", LARGEST), new Query.ReadText("/proc/net/if_inet6", LARGEST));
    private static final Pattern LOCAL = Pattern.compile("\\|-- ([0-9.]+)\\s+/32 host LOCAL");
    private static final Pattern LOCAL_6 = Pattern.compile("(?m)^([0-9a-f]{32}) ");

    private HostAddresses() {}

    /** Empty where they cannot be read. */
    public static List<String> of(Node node) throws NodeUnreachable {
        var answers = node.ask(TABLES, DEADLINE);
        return Stream.concat(
                        LOCAL.matcher(text(answers.getFirst())).results().map(found -> found.group(1)),
                        LOCAL_6.matcher(text(answers.getLast()))
                                .results()
                                .map(found -> found.group(1).replaceAll("(....)(?!$)", "$1:")))
                .distinct()
                .filter(address -> !address.startsWith("127."))
                .toList();
    }

    private static String text(Answer answer) {
        return answer instanceof Answer.Text(var text) ? text : "";
    }
}
