package dev.runbook.cli.morning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * One generated case. Hosts are given by their indexes. Any 30 consecutive seeds combine each recovery with each
 * complication.
 *
 * @param survivors the hosts on which the cluster is recovered
 * @param absentees the hosts that lose power, in the order of their return
 * @param hasWritesBeforeOutage whether the old cluster has writes from before the outage that the recovery lacks
 * @param returnsPartitioned whether the returning hosts cannot reach the survivors at first
 * @param usesBackupRunbook whether backups use SSH and the runbook {@code backup-offsite}, or {@code backups create}
 */
record MorningScenario(
        long seed,
        Recovery recovery,
        Complication complication,
        Response response,
        List<Integer> survivors,
        List<Absentee> absentees,
        boolean hasWritesBeforeOutage,
        boolean returnsPartitioned,
        boolean backsUpAfterRecovery,
        boolean usesBackupRunbook) {
    /** The length of this list is coprime to the numbers of recoveries and complications. */
    private static final List<Response> RESPONSES = List.of(
            Response.WAITS,
            Response.ASKS_DOCTOR,
            Response.ASKS_DOCTOR_AFTER_EACH_HOST,
            Response.WAITS,
            Response.RUNS_PRINTED_COMMAND_LATE,
            Response.ASKS_DOCTOR,
            Response.WAITS);

    enum Recovery {
        LOST_QUORUM,
        RESTORE,
        REVERT,
        FORCE_NEW_CLUSTER_BY_HAND,
        SNAPSHOT_RESTORE_BY_HAND;

        boolean isByHand() {
            return this == FORCE_NEW_CLUSTER_BY_HAND || this == SNAPSHOT_RESTORE_BY_HAND;
        }

        boolean usesDataOfSurvivor() {
            return this == LOST_QUORUM || this == FORCE_NEW_CLUSTER_BY_HAND;
        }

        /** Returns whether the recovery is also used while the cluster has quorum. */
        boolean allowsTwoSurvivors() {
            return this == RESTORE || this == REVERT;
        }
    }

    enum Complication {
        NONE,
        ONE_HOST_WIPED,
        OLD_SIDE_CHOSEN,
        /** After the rejoin, a host that has joined gets its disk from before the rejoin. */
        JOINED_HOST_REVERTED,
        TWO_HOSTS_WIPED,
        /** One of two survivors gets its disk from before the recovery, so that only the old side has quorum. */
        SURVIVOR_REVERTED,
        /** The only host of the dropped recovery gets its earlier disk, with the record of that recovery. */
        OLD_SIDE_CHOSEN_AND_JOINED_HOST_REVERTED;

        boolean choosesOldSide() {
            return this == OLD_SIDE_CHOSEN || this == OLD_SIDE_CHOSEN_AND_JOINED_HOST_REVERTED;
        }

        boolean revertsJoinedHost() {
            return this == JOINED_HOST_REVERTED || this == OLD_SIDE_CHOSEN_AND_JOINED_HOST_REVERTED;
        }
    }

    /** Whether the operator starts the rejoin before the hosts return, or runs doctor afterwards. */
    enum Response {
        /** Starts the command that the recovery has printed before any host returns. */
        WAITS,
        RUNS_PRINTED_COMMAND_LATE,
        ASKS_DOCTOR,
        /** Rejoins the first host while the second is still down. */
        ASKS_DOCTOR_AFTER_EACH_HOST
    }

    /** What a host has lost when it returns. */
    enum Loss {
        NOTHING,
        DATA,
        DATA_AND_RECORDS
    }

    /** A host that returns after a delay, which begins with the previous event. */
    record Absentee(int host, Duration delay, Loss loss) {
        @Override
        public String toString() {
            return "host %d after %d ms having lost %s".formatted(host + 1, delay.toMillis(), loss);
        }
    }

    static MorningScenario generate(long seed) {
        // The first values of Random are similar for consecutive seeds.
        var random = new Random(new SplittableRandom(seed).nextLong());
        var recovery = Recovery.values()[Math.floorMod(seed, 5)];
        var complication = Complication.values()[Math.floorMod(seed, 6)];
        if (complication == Complication.SURVIVOR_REVERTED && !recovery.allowsTwoSurvivors()) {
            complication = Complication.OLD_SIDE_CHOSEN_AND_JOINED_HOST_REVERTED;
        }
        var hosts = new ArrayList<>(List.of(0, 1, 2));
        Collections.shuffle(hosts, random);
        int survivors = countSurvivors(recovery, complication, random);
        var absentees = createAbsentees(hosts.subList(survivors, hosts.size()), complication, random);
        // Otherwise, the wipe would destroy every copy of those writes.
        boolean keepsCopy = complication != Complication.TWO_HOSTS_WIPED || recovery.allowsTwoSurvivors();
        // Members that reach a survivor of --force-new-cluster exit before they can accept a write.
        boolean isPartitioned = recovery == Recovery.FORCE_NEW_CLUSTER_BY_HAND
                && (complication.choosesOldSide() || random.nextBoolean());
        return new MorningScenario(
                seed,
                recovery,
                complication,
                chooseResponse(seed, recovery, complication),
                List.copyOf(hosts.subList(0, survivors)),
                absentees,
                keepsCopy && random.nextBoolean(),
                isPartitioned,
                random.nextBoolean(),
                random.nextInt(3) == 0);
    }

    private static int countSurvivors(Recovery recovery, Complication complication, Random random) {
        return switch (complication) {
            case SURVIVOR_REVERTED -> 2;
            case TWO_HOSTS_WIPED, OLD_SIDE_CHOSEN, OLD_SIDE_CHOSEN_AND_JOINED_HOST_REVERTED -> 1;
            case NONE, ONE_HOST_WIPED, JOINED_HOST_REVERTED ->
                recovery.allowsTwoSurvivors() && random.nextBoolean() ? 2 : 1;
        };
    }

    private static List<Absentee> createAbsentees(List<Integer> hosts, Complication complication, Random random) {
        int firstWiped = hosts.get(random.nextInt(hosts.size()));
        var absentees = new ArrayList<Absentee>();
        for (int host : hosts) {
            boolean isWiped = complication == Complication.TWO_HOSTS_WIPED
                    || (complication == Complication.ONE_HOST_WIPED && host == firstWiped);
            var wipe = random.nextBoolean() ? Loss.DATA : Loss.DATA_AND_RECORDS;
            absentees.add(new Absentee(host, Duration.ofMillis(random.nextInt(2000)), isWiped ? wipe : Loss.NOTHING));
        }
        return List.copyOf(absentees);
    }

    private static Response chooseResponse(long seed, Recovery recovery, Complication complication) {
        if (complication.choosesOldSide() || complication == Complication.SURVIVOR_REVERTED) {
            return Response.ASKS_DOCTOR;
        }
        var response = RESPONSES.get(Math.floorMod(seed, RESPONSES.size()));
        // A recovery by hand prints no command.
        return recovery.isByHand() && response != Response.ASKS_DOCTOR_AFTER_EACH_HOST
                ? Response.ASKS_DOCTOR
                : response;
    }

    /** Returns {@code -Dcases} consecutive cases for each of the comma-separated seeds in {@code -Dseed}. */
    static List<MorningScenario> listSelected() {
        var scenarios = new ArrayList<MorningScenario>();
        for (var first : System.getProperty("seed", "1").split(",", -1)) {
            for (int offset = 0; offset < Integer.getInteger("cases", 1); offset++) {
                scenarios.add(generate(Long.parseLong(first) + offset));
            }
        }
        return scenarios;
    }

    @Override
    public String toString() {
        return "-Dseed=%d: %s, %s, %s; %s%s%s; backups with %s%s"
                .formatted(
                        seed,
                        recovery,
                        complication,
                        response,
                        absentees,
                        returnsPartitioned ? ", partitioned" : "",
                        hasWritesBeforeOutage ? ", with writes from before the outage" : "",
                        usesBackupRunbook ? "the runbook" : "the command",
                        backsUpAfterRecovery ? ", also after the recovery" : "");
    }
}
