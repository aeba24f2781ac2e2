package dev.runbook.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.bbolt.BboltFile;
import dev.runbook.etcd.bbolt.Trailer;
import dev.runbook.etcd.client.LocalEtcd;
import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.facts.SurvivingData;
import dev.runbook.model.Connection;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.ScratchFolder;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.ScratchAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.node.Batch;
import dev.runbook.node.Claim;
import dev.runbook.node.Node;
import dev.runbook.node.etcd.JetcdMembers;
import dev.runbook.node.open.NodeFactory;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.ssh.SshSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Data of a real member that was killed right after its last answer, while its database had none of its writes. */
@Timeout(120)
@Tag("slow")
class SurvivorSurveyTest {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final int WRITES = 30;

    @TempDir
    private Path folder;

    private Node node;
    private ScratchFolder scratch = new ScratchFolder("", "");
    private SurvivingData.Usable data;
    private long number = 1;

    @BeforeEach
    void loseTheMember() throws Exception {
        LocalPrograms.require("etcd", "etcdctl");
        scratch = new ScratchFolder(folder.toString(), "r1");
        var shell = new ShellSettings(folder + "/state", List.of(), Duration.ofSeconds(10), Duration.ofSeconds(5));
        node = new NodeFactory(SshSettings.usual(folder), shell, new JetcdMembers())
                .node("here", new Connection.Local(new Connection.Become.No()));
        node.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
        var peer = LocalEtcd.newPeerUrl();
        try (var etcd = LocalEtcd.start(folder, "lost", peer, "t", "--backend-batch-interval=1h")) {
            LocalPrograms.run(
                    folder,
                    "sh",
                    "-euc",
                    "e=http://127.0.0.1:" + etcd.clientPort
                            + "; until etcdctl --endpoints=$e endpoint health 2>/dev/null;"
                            + " do sleep 0.1; done; i=0; while [ $i -lt " + WRITES
                            + " ]; do etcdctl --endpoints=$e put key$i right; i=$((i + 1)); done");
        }
        data = surveyed();
    }

    private SurvivingData.Usable surveyed() throws Exception {
        var found = new SurvivorSurvey(new QueryingNode(node), folder + "/lost", Optional.empty()).survey();
        assertThat(found).isInstanceOf(SurvivingData.Usable.class);
        return (SurvivingData.Usable) found;
    }

    @AfterEach
    void remove() {
        perform(new ScratchAction.RemoveScratch(scratch));
        node.close();
    }

    private String perform(Action... actions) {
        var results = node.perform(new Batch("r1", 1, number, List.of(actions)), (index, result) -> {})
                .results();
        number += actions.length;
        return results.getLast().why().map(why -> why.summary()).orElse("done");
    }

    private Action make(int... ports) {
        return new ScratchAction.MakeScratch(
                scratch, 1, 1, Arrays.stream(ports).boxed().toList(), Optional.empty());
    }

    /** Whether a snapshot, whose own SHA-256 must be right, has a key. */
    private static boolean has(Path snapshot, String key) throws Exception {
        try (var file = BboltFile.open(snapshot)) {
            assertThat(file.hash().trailer()).isInstanceOf(Trailer.TrailerVerified.class);
        }
        return Files.readString(snapshot, StandardCharsets.ISO_8859_1).contains(key);
    }

    @Test
    void anIsolatedMemberAppliesTheWholeLogToACopy() throws Exception {
        assertThat(data.index() - data.applied()).isGreaterThanOrEqualTo(WRITES);
        int port = LocalEtcd.freePort();
        var target = folder.resolve("salvaged.db");
        var member = new ScratchAction.StartScratchMember(
                scratch,
                new EtcdTool.OnHost("etcd", "etcd"),
                "salvage",
                port,
                LocalEtcd.freePort(),
                Optional.empty(),
                true,
                1L << 30,
                Duration.ofMinutes(2),
                true);
        assertThat(perform(
                        make(port),
                        new ScratchAction.CopyMember(scratch, "salvage", data.files(), SOON),
                        member,
                        new ScratchAction.AwaitScratchMembers(scratch, List.of("salvage"), SOON),
                        new TransferAction.StreamSnapshot(
                                new EtcdAccess(ScratchAction.LOOPBACK, port, Optional.empty()), target, SOON)))
                .isEqualTo("done");
        assertThat(has(target, "key" + (WRITES - 1))).isTrue();
        assertThat(surveyed()).as("the member's own data").isEqualTo(data);
    }

    @Test
    void theDatabaseAloneIsASnapshotWithoutTheLastWrites() throws Exception {
        var copy = scratch.path() + "/database.db";
        var target = folder.resolve("alone.db");
        assertThat(perform(
                        make(),
                        new ScratchAction.CopyDatabase(scratch, copy, data.files(), SOON),
                        new TransferAction.FetchFile(copy, target, SOON)))
                .isEqualTo("done");
        assertThat(has(target, "key" + (WRITES - 1))).isFalse();
    }

    @Test
    void aMemberThatWritesAgainIsNotCopied() throws Exception {
        try (var etcd = LocalEtcd.start(folder, "lost", LocalEtcd.newPeerUrl(), "t")) {
            LocalPrograms.run(
                    folder,
                    "sh",
                    "-euc",
                    "until etcdctl --endpoints=http://127.0.0.1:" + etcd.clientPort
                            + " put more right 2>/dev/null; do sleep 0.1; done; sleep 0.3");
        }
        assertThat(perform(make(), new ScratchAction.CopyMember(scratch, "salvage", data.files(), SOON)))
                .contains("changed since the plan was made", "plan again");
        Files.delete(folder.resolve("lost/member/snap/db"));
        assertThat(new SurvivorSurvey(new QueryingNode(node), folder + "/lost", Optional.empty()).survey())
                .isInstanceOfSatisfying(
                        SurvivingData.Unusable.class,
                        unusable -> assertThat(unusable.why()).contains("db is missing, empty or not readable"));
    }
}
