package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** A random accident of its own application. Another client works during the pauses, which last up to a minute. */
final class GeneratedAccident {
    private static final List<String> OBJECTS =
            List.of("configmap/web", "secret/web", "service/web", "deployment/web", "statefulset/db");
    private static final List<String> EDITS = List.of(
            "k scale deployment web --replicas 0",
            "k set image deployment/web web=web:2",
            "k patch secret web -p '{\"data\": null}'",
            "k patch configmap web -p 'data: {key: mistake}'");

    private enum Shape {
        EDITS_AND_DELETIONS,
        WAVES,
        WAVES_WITH_FINALIZER,
        STATEFUL_SET_AND_CLAIM,
        NAMESPACE,
        UNINSTALL
    }

    private final AgedCluster cluster;
    private final Random random;
    private final SampleApplication application;
    private final Shape shape;
    private boolean hasIntendedDeletion;

    /** Installs the application. The tool and the shape are independent, except that only Helm can uninstall. */
    GeneratedAccident(AgedCluster cluster, long seed) throws IOException {
        this.cluster = cluster;
        // The first values of Random are nearly the same for consecutive seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        var tool = pick(List.of(SampleApplication.Tool.values()));
        shape = tool == SampleApplication.Tool.HELM && random.nextBoolean()
                ? Shape.UNINSTALL
                : pick(List.copyOf(EnumSet.complementOf(EnumSet.of(Shape.UNINSTALL))));
        application = new SampleApplication(cluster, "seed-" + seed, tool).install("Retain", "");
    }

    /**
     * Causes the accident, compacts, and follows the printed commands until the earlier state is back.
     *
     * @return whether the first command was enough
     */
    boolean causeAndUndo(boolean runsHistoryBeforeCompaction) throws IOException {
        cluster.beginIncident();
        var before = application.readState();
        cause();
        application.run("kubectl create configmap $ns --field-manager writer");
        assertThat(application.readState()).as("%s", this).isNotEqualTo(before);
        if (!runsHistoryBeforeCompaction) {
            cluster.compact();
        }
        var history = cluster.runbook("history").expect(ExitCode.DONE);
        if (runsHistoryBeforeCompaction) {
            cluster.compact();
        }

        var undone = cluster.followUndo(history).expect(ExitCode.DONE);

        assertThat(application.run("kubectl get configmap/$ns secret/$ns --ignore-not-found -o name"))
                .as("the work of the other client after %s%n%s", this, undone)
                .contains("configmap/")
                .hasLineCount(hasIntendedDeletion ? 1 : 2);
        var after = application.readState();
        if (after.equals(before)) {
            return true;
        }
        before.forEach((name, object) -> {
            if (!object.equals(after.get(name))) {
                assertThat(undone.stdout())
                        .as("%s: %s is now %s%n%s", this, object, after.get(name), history)
                        .containsSubsequence("RESULT", "These changes remain", name);
            }
        });
        cluster.followUndo(undone).expect(ExitCode.DONE);
        assertThat(application.readState()).as("%s", this).isEqualTo(before);
        return false;
    }

    private void cause() throws IOException {
        switch (shape) {
            case EDITS_AND_DELETIONS ->
                application.run(
                        String.join("\n", pickSome(EDITS, 1)) + "\nk delete " + String.join(" ", pickSome(OBJECTS, 1)));
            case WAVES -> deleteInWaves();
            case WAVES_WITH_FINALIZER -> {
                application.run("k delete queue web --wait=false");
                deleteInWaves();
                application.releaseFinalizers();
            }
            case STATEFUL_SET_AND_CLAIM -> {
                application.run("k delete statefulset db");
                pause();
                application.run("k delete pvc data-db-0");
            }
            case NAMESPACE -> {
                application.beginDeletionOfNamespace();
                cluster.pause(random.nextInt(1, 61));
                application.finishDeletionOfNamespace();
            }
            case UNINSTALL ->
                application.uninstall(pick(List.of("", "--wait", "--wait --keep-history")), random.nextInt(1, 61));
        }
    }

    private void deleteInWaves() throws IOException {
        var objects = pickSome(OBJECTS, 2);
        for (int start = 0; start < objects.size(); ) {
            if (start > 0) {
                pause();
            }
            int end = Math.min(objects.size(), start + random.nextInt(1, objects.size()));
            application.run("k delete " + String.join(" ", objects.subList(start, end)));
            start = end;
        }
    }

    /** An intended deletion is at least 5 s from the accident, because nothing else could tell the two apart. */
    private void pause() throws IOException {
        int seconds = random.nextInt(1, 61);
        cluster.pause(seconds / 2);
        if (seconds >= 10 && !hasIntendedDeletion && random.nextBoolean()) {
            application.run("kubectl delete secret $ns");
            hasIntendedDeletion = true;
        }
        cluster.pause(seconds - seconds / 2);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<String> pickSome(List<String> choices, int minimum) {
        var shuffled = new ArrayList<>(choices);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, random.nextInt(minimum, choices.size() + 1));
    }

    @Override
    public String toString() {
        return application.namespace() + " (" + application.tool() + ", " + shape + ")";
    }
}
