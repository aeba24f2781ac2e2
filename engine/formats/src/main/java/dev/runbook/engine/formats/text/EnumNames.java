package dev.runbook.engine.formats.text;

import java.util.Locale;

/** Spells enum constants as they appear in runbooks and reports. */
public final class EnumNames {
    private EnumNames() {}

    /** Returns {@code rolled-back} for the constant {@code ROLLED_BACK}. */
    public static String toKebabCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
