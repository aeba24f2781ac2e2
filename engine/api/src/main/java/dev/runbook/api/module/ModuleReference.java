package dev.runbook.api.module;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What becomes of the arguments and result fields that ansible-doc lists for a module. An argument that is not
 * listed is implemented. Each method takes names that are separated by spaces, and returns a copy with those
 * entries.
 *
 * @param refused the arguments that are refused, at least with some values. The reason becomes the hint of the
 *     error.
 * @param differences what is accepted, but does not work as in Ansible
 * @param fields the fields of the result, and when they are supplied
 * @param missingFields the fields that the result lacks, with the reason
 */
public record ModuleReference(
        Map<String, String> refused,
        List<Difference> differences,
        Map<String, String> fields,
        Map<String, String> missingFields) {
    public static final ModuleReference EMPTY = new ModuleReference(Map.of(), List.of(), Map.of(), Map.of());

    public static final String ALWAYS = "always";

    /** For a field that is read from the host only if the playbook names it. */
    public static final String ON_DEMAND = "on demand";

    /**
     * A difference from Ansible, and what keeps it from surprising the user.
     *
     * @param names the arguments, keywords or result fields that it concerns
     * @param text a clause that describes the difference
     * @param note the hint of a warning or a refusal, or the reason why a difference is harmless
     * @param affects tests an evaluated task, for which the engine then warns or refuses
     */
    public record Difference(
            List<String> names, String text, Handling handling, String note, Predicate<ModuleContext> affects) {
        /** The problem code of the warning. */
        public static final String CODE = "ansible-difference";

        /** The condition of a difference that the module, its step or the host reports by itself. */
        public static final Predicate<ModuleContext> REPORTED_ELSEWHERE = _ -> false;

        /** What a plan does with an affected task. */
        public enum Handling {
            WARNS,
            REFUSES,
            HARMLESS
        }
    }

    public ModuleReference refuses(String names, String reason) {
        return new ModuleReference(add(refused, names, reason), differences, fields, missingFields);
    }

    /** Declares a difference that cannot silently change a host or a result, for the given reason. */
    public ModuleReference differsHarmlessly(String names, String difference, String reason) {
        return with(names, difference, Difference.Handling.HARMLESS, reason, _ -> false);
    }

    /** Declares a difference that prevents harm, or whose effect no plan can tell. A plan warns once, naming the tasks. */
    public ModuleReference warnsIf(Predicate<ModuleContext> affects, String names, String difference, String hint) {
        return with(names, difference, Difference.Handling.WARNS, hint, affects);
    }

    /** Declares a difference for which a plan refuses the tasks that it affects. */
    public ModuleReference refusesIf(Predicate<ModuleContext> affects, String names, String difference, String hint) {
        return with(names, difference, Difference.Handling.REFUSES, hint, affects);
    }

    /** Declares the values of an argument that the module or its step refuses by itself. */
    public ModuleReference limits(String names, String difference) {
        return refusesIf(Difference.REPORTED_ELSEWHERE, names, difference, "");
    }

    private ModuleReference with(
            String names, String text, Difference.Handling handling, String note, Predicate<ModuleContext> affects) {
        var all = new ArrayList<>(differences);
        all.add(new Difference(List.of(names.split(" ", -1)), text, handling, note, affects));
        return new ModuleReference(refused, List.copyOf(all), fields, missingFields);
    }

    public ModuleReference returns(String names, String when) {
        return new ModuleReference(refused, differences, add(fields, names, when), missingFields);
    }

    public ModuleReference lacks(String names, String reason) {
        return new ModuleReference(refused, differences, fields, add(missingFields, names, reason));
    }

    private static Map<String, String> add(Map<String, String> entries, String names, String text) {
        var all = new LinkedHashMap<>(entries);
        for (var name : names.split(" ", -1)) {
            all.put(name, text);
        }
        return Collections.unmodifiableMap(all);
    }
}
