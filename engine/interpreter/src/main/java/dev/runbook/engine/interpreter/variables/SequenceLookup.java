package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.PythonFormat;
import dev.runbook.engine.jinja.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The lookup {@code sequence}. A term is either {@code [START-]END[/STRIDE][:FORMAT]} or a list of NAME=VALUE. */
final class SequenceLookup {

    private static final Pattern SHORT_FORM =
            Pattern.compile("(?:(?<start>\\d+)-)?(?<end>\\d+)(?:/(?<stride>\\d+))?(?::(?<format>.+))?");

    private SequenceLookup() {}

    /** Returns the items of all terms. The options apply where a term has no value of its own. */
    static List<Object> generate(List<Object> terms, Map<String, Object> options) {
        var items = new ArrayList<Object>();
        for (var term : terms.isEmpty() && !options.isEmpty() ? List.<Object>of("") : terms) {
            var settings = new ModuleArguments(new HashMap<>(options), Set.of());
            parseTerm(Values.toText(term), settings);
            items.addAll(listItems(settings));
            Values.checkItemCount("the sequence", items.size());
        }
        return items;
    }

    private static void parseTerm(String term, ModuleArguments settings) {
        var shortForm = SHORT_FORM.matcher(term);
        if (shortForm.matches()) {
            for (var name : shortForm.namedGroups().keySet()) {
                if (shortForm.group(name) != null) {
                    settings.put(name, shortForm.group(name));
                }
            }
            return;
        }
        if (term.contains("\\")) {
            throw refuse("a backslash");
        }
        for (var word : CommandText.splitCommandLine(term)) {
            var parts = word.split("=", 2);
            if (parts.length != 2) {
                throw refuse("\"" + word + "\"");
            }
            settings.put(parts[0], parts[1]);
        }
    }

    private static List<String> listItems(ModuleArguments settings) {
        if (settings.values().containsKey("count") == settings.values().containsKey("end")) {
            throw JinjaException.invalid("a sequence needs either `count` or `end`");
        }
        long start = takeNumber(settings, "start", 1);
        long stride = takeNumber(settings, "stride", 1);
        long count = takeNumber(settings, "count", 1);
        // Ansible uses this formula even for a negative stride, where it yields more than `count` items.
        long end = takeNumber(settings, "end", start + count * stride - 1);
        var format = Values.toText(settings.take("format").orElse("%d"));
        Refusals.requireNoneLeft(settings);
        if (count == 0 || stride == 0) {
            return List.of();
        }
        if (stride > 0 ? end < start : end > start) {
            throw JinjaException.invalid(
                    "a sequence with the stride " + stride + " cannot count from " + start + " to " + end);
        }
        long length = (end - start) / stride + 1;
        Values.checkItemCount("the sequence", (double) length);
        var items = new ArrayList<String>();
        for (long index = 0; index < length; index++) {
            items.add(PythonFormat.formatWithPercent(format, start + index * stride));
        }
        return List.copyOf(items);
    }

    private static long takeNumber(ModuleArguments settings, String name, long fallback) {
        var text = settings.take(name).map(Values::toText);
        // The versions of Ansible disagree about hexadecimal numbers and leading zeros.
        if (text.isPresent() && !text.get().matches("0|-?[1-9]\\d{0,8}")) {
            throw refuse("\"" + name + "=" + text.get() + "\"");
        }
        return text.map(Long::valueOf).orElse(fallback);
    }

    private static JinjaException refuse(String construct) {
        return Refusals.unsupported(construct + " in a sequence", "use `loop` with range()");
    }
}
