package dev.runbook;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Selects the cases of a test that repeats one check for every fault or crash point. The full suite runs a fixed fifth
 * of the cases of a loop, and a twentieth of a list. {@code -Dsweep=all} runs all of them, as the thorough part {@code sweeps} does for the tag {@code sweep}.
 */
public final class Sweep {
    public static final boolean IS_COMPLETE = "all".equals(System.getProperty("sweep"));

    /** The distance between two selected cases. */
    public static final int STRIDE = IS_COMPLETE ? 1 : 5;

    /** The lists hold up to thousands of simulated scenarios, most of which differ only in their host. */
    private static final int LIST_STRIDE = IS_COMPLETE ? 1 : 20;

    private Sweep() {}

    /** Returns whether a case runs. In nested loops, pass the sum of the indexes, so that no value of a loop is left out. */
    public static boolean includes(int position) {
        return position % STRIDE == 0;
    }

    /** Returns how many of the given number of cases run. */
    public static int count(int cases) {
        return Math.ceilDiv(cases, LIST_STRIDE);
    }

    /** Returns the cases that run. They are shuffled first, because a stride could match a period of the list. */
    public static <T> List<T> select(List<T> cases) {
        var shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, new Random(1));
        return shuffled.subList(0, count(cases.size()));
    }
}
