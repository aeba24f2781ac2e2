package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.toList;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.api.model.EvaluationGuard;
import java.math.BigInteger;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;

/**
 * The filters {@code random} and {@code shuffle}. Playbooks use them with a seed to spread schedules over hosts, so the
 * numbers must be Python's. Its generator is MT19937 (Matsumoto and Nishimura, 1998), from which the constants come.
 */
final class PythonRandom {
    private static final int SIZE = 624;
    private static final int SHIFT = 397;

    private final int[] state = new int[SIZE];
    private int position;

    private PythonRandom(Object seed) {
        var key = toKey(seed);
        int words = Math.max(1, Math.ceilDiv(key.bitLength(), Integer.SIZE));
        state[0] = 19_650_218;
        for (int i = 1; i < SIZE; i++) {
            state[i] = 1_812_433_253 * mixPrevious(i) + i;
        }
        int keyRounds = Math.max(SIZE, words);
        for (int round = 0; round < keyRounds + SIZE - 1; round++) {
            EvaluationGuard.checkpoint();
            int i = 1 + round % (SIZE - 1);
            int word = round % words;
            state[i] = round < keyRounds
                    ? (state[i] ^ (mixPrevious(i) * 1_664_525))
                            + key.shiftRight(word * Integer.SIZE).intValue()
                            + word
                    : (state[i] ^ (mixPrevious(i) * 1_566_083_941)) - i;
            if (i == SIZE - 1) {
                state[0] = state[i];
            }
        }
        state[0] = Integer.MIN_VALUE;
    }

    static Object choose(Object value, Arguments arguments) {
        long start = asLong(arguments.takeOptional("start").orElse(0L));
        long step = asLong(arguments.takeOptional("step").filter(Values::isTrue).orElse(1L));
        var random = new PythonRandom(arguments.take("seed", NONE));
        if (value instanceof Long end) {
            return start + step * random.nextBelow(Math.toIntExact(Math.ceilDiv(Math.subtractExact(end, start), step)));
        }
        if (start != 0 || step != 1 || value instanceof Map) {
            throw invalid("random needs an integer, or a list without start and step");
        }
        var items = toList(value);
        return items.get(random.nextBelow(items.size()));
    }

    static Object shuffle(Object value, Arguments arguments) {
        var random = new PythonRandom(
                arguments.takeOptional("seed").filter(Values::isTrue).orElse(NONE));
        if (Values.isNumber(value) || value == NONE) {
            return value;
        }
        var items = toList(value);
        for (int i = items.size() - 1; i > 0; i--) {
            Collections.swap(items, i, random.nextBelow(i + 1));
        }
        return items;
    }

    private static BigInteger toKey(Object seed) {
        if (seed == NONE) {
            return new BigInteger(
                    Interpreter.getController("a random value without `seed`").drawRandomSeed(), 16);
        }
        if (seed instanceof Double) {
            throw JinjaException.unsupported("a decimal number as a seed");
        }
        return seed instanceof String text
                ? new BigInteger(HexFormat.of().formatHex(text.getBytes(UTF_8)) + TextFilters.hash(text, "sha512"), 16)
                : BigInteger.valueOf(asLong(seed)).abs();
    }

    private int mixPrevious(int index) {
        return state[index - 1] ^ (state[index - 1] >>> 30);
    }

    private int nextBelow(int limit) {
        if (limit <= 0) {
            throw invalid("random has nothing to choose from");
        }
        int number;
        do {
            number = nextWord() >>> Integer.numberOfLeadingZeros(limit);
        } while (number >= limit);
        return number;
    }

    private int nextWord() {
        int joined = (state[position] & Integer.MIN_VALUE) | (state[(position + 1) % SIZE] & Integer.MAX_VALUE);
        int word = state[(position + SHIFT) % SIZE] ^ (joined >>> 1) ^ ((joined & 1) * 0x9908b0df);
        state[position] = word;
        position = (position + 1) % SIZE;
        word ^= word >>> 11;
        word ^= (word << 7) & 0x9d2c5680;
        word ^= (word << 15) & 0xefc60000;
        return word ^ (word >>> 18);
    }
}
