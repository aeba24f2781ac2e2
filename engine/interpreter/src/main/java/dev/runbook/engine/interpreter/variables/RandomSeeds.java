package dev.runbook.engine.interpreter.variables;

import dev.runbook.engine.interpreter.stage.HostReader;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The seeds of the random values that a playbook draws without a seed of its own. */
public final class RandomSeeds {
    private final Map<Integer, String> seeds;
    private final HostReader reader;
    private int draws;

    /** The forecast and the run share {@code seeds}, so that both choose the same hosts and tasks. */
    public RandomSeeds(Map<Integer, String> seeds, HostReader reader) {
        this.seeds = seeds;
        this.reader = reader;
    }

    int countDraws() {
        return draws;
    }

    String draw() {
        var seed = seeds.computeIfAbsent(draws++, _ -> createSeed());
        return reader.readOnController(HostReader.RANDOM_SEED, () -> List.of(seed))
                .getFirst();
    }

    private static String createSeed() {
        var seed = new byte[32];
        new SecureRandom().nextBytes(seed);
        return HexFormat.of().formatHex(seed);
    }
}
