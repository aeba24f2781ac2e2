package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The items of a loop. As in Jinja, the condition is tested as late as possible, because the body may affect it. */
final class LoopCursor {
    private static final Set<String> ATTRIBUTES = Set.of(
            "index",
            "index0",
            "revindex",
            "revindex0",
            "first",
            "last",
            "length",
            "previtem",
            "nextitem",
            "cycle",
            "changed",
            "depth",
            "depth0");

    private final List<?> candidates;
    private final Predicate<Object> condition;
    private final List<Object> accepted = new ArrayList<>();
    private int tested;

    LoopCursor(Object iterable, Predicate<Object> condition) {
        this.candidates = iterable instanceof List<?> list ? list : toList(iterable);
        this.condition = condition;
    }

    boolean hasItem(int index) {
        while (accepted.size() <= index && tested < candidates.size()) {
            var candidate = candidates.get(tested++);
            if (condition.test(candidate)) {
                accepted.add(candidate);
            }
        }
        return index >= 0 && index < accepted.size();
    }

    Object getItem(int index) {
        return hasItem(index) ? accepted.get(index) : Undefined.of("the neighboring item of the loop");
    }

    Object createLoopVariable(int index) {
        return new Attributes(LazyMap.withSharedKeys(ATTRIBUTES, name -> switch (name.toString()) {
            case "index" -> index + 1L;
            case "index0" -> (long) index;
            case "revindex" -> countItems() - index;
            case "revindex0" -> countItems() - index - 1;
            case "first" -> index == 0;
            case "last" -> !hasItem(index + 1);
            case "length" -> countItems();
            case "previtem" -> getItem(index - 1);
            case "nextitem" -> getItem(index + 1);
            case "cycle" ->
                new Callable(arguments -> {
                    var values = new ArrayList<>(List.of(arguments.take("value")));
                    values.addAll(arguments.takeAllPositional());
                    return values.get(index % values.size());
                });
            case "changed", "depth", "depth0" -> throw unsupported("loop." + name);
            default -> Undefined.of("key \"" + name + "\"");
        }));
    }

    private long countItems() {
        hasItem(Integer.MAX_VALUE);
        return accepted.size();
    }
}
