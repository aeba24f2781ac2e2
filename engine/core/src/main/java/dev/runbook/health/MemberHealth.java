package dev.runbook.health;

import java.util.Map;
import java.util.Optional;

/**
 * A member between two looks.
 *
 * @param silence why it did not answer at the second one
 * @param leaderChanges that it saw meanwhile
 * @param freeBytes on the file system of its data
 * @param signs those that were measured: without a write there is no fsync
 */
public record MemberHealth(
        String host,
        Optional<String> silence,
        boolean leads,
        long leaderChanges,
        long databaseBytes,
        long freeBytes,
        Map<Sign, Double> signs) {
    public MemberHealth {
        signs = Map.copyOf(signs);
    }

    static MemberHealth silent(String host, String why) {
        return new MemberHealth(host, Optional.of(why), false, 0, 0, 0, Map.of());
    }

    public Optional<Double> of(Sign sign) {
        return Optional.ofNullable(signs.get(sign));
    }
}
