package dev.runbook.system;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.engine.testkit.StepContract;
import dev.runbook.engine.testkit.StepContract.Change;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the test kit on the system steps. The steps that need systemd run it in the system tests. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT) // otherwise, the later modules would wait for this class alone
class SystemStepContractTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "- copy: {dest: $DIR/app.conf, content: new, mode: '0600'}",
                "- template: {src: $DIR/app.tmpl, dest: $DIR/rendered}",
                "- file: {path: $DIR/a/b, state: directory}",
                "- file: {path: $DIR/link, src: app.conf, state: link}",
                "- file: {path: $DIR/app.conf, state: absent}",
                "- file: {path: $DIR/app.tmpl, src: $DIR/app.conf, state: hard, force: true, mode: '0640'}",
                "- confirm: {question: Really?}\n- copy: {dest: $DIR/new, content: new}\n- checkpoint: {}",
                "- copy: {dest: $DIR/new, content: new}\n- commit: {}"
            })
    void changesHostOnce(String steps) throws Exception {
        createContract(steps).verify();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"- wait-for: {path: $DIR/app.conf}", "- assert: {that: ['1 < 2']}", "- debug: {msg: hello}"})
    void changesNothing(String steps) throws Exception {
        createContract(steps).changing(Change.NEVER).verify();
    }

    @Test
    void runsCommandWithSecret() throws Exception {
        createContract("""
            - command: {argv: [sh, -c, 'echo "$TOKEN" | tee $DIR/token'], undo: [rm, -f, $DIR/token]}
              environment: {TOKEN: "{{ inputs.token }}"}
            """)
                .withSecret("token", "tiger-lily")
                .changing(Change.EVERY_RUN)
                .withoutComparingSimulation()
                .verify();
    }

    @Test
    void restoresFilesThatCommandChanges() throws Exception {
        createContract("- command: {argv: [sh, -c, 'echo new | tee $DIR/app.conf $DIR/key; rm -f $DIR/app.tmpl'],"
                        + " changes: [$DIR/app.conf, $DIR/key, $DIR/app.tmpl]}")
                .changing(Change.EVERY_RUN)
                .withoutComparingSimulation()
                .verify();
    }

    /** A simulated host has no times, and stores only text in UTF-8. */
    @Test
    void editsEncodedFileAndSetsItsTime() throws Exception {
        createContract("""
            - lineinfile: {path: $DIR/app.conf, line: café, encoding: latin-1}
            - file: {path: $DIR/app.conf, modification_time: '2001-02-03 04:05:06'}
            """).withoutComparingSimulation().verify();
    }

    /** A simulated link has no owner. */
    @Test
    @Tag("root")
    void setsOwnerOfLink() throws Exception {
        createContract("- file: {path: $DIR/link, src: app.conf, state: link, follow: false, owner: '65534'}")
                .withoutComparingSimulation()
                .verify();
    }

    @Test
    void writesSecretToFile() throws Exception {
        createContract("- copy: {dest: $DIR/token, content: 'token {{ inputs.token }}', mode: '0600'}")
                .withSecret("token", "tiger-lily")
                .verify();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- lineinfile: {path: $DIR/app.conf, regexp: ^o, line: new, validate: grep -q new %s, mode: g+w}",
                "- blockinfile: {path: $DIR/new/file, block: 'a {{ inputs.token }}', create: true, mode: '0600'}",
                "- copy: {src: $DIR/app.conf, dest: $DIR/copy, remote_src: true, mode: preserve}"
            })
    void derivesFileFromFileOfHost(String steps) throws Exception {
        createContract(steps).withSecret("token", "tiger-lily").verify();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- ini-file: {path: $DIR/app.conf, section: a, option: b, value: '{{ inputs.token }}', mode: '0600'}",
                "- pam-limits: {dest: $DIR/app.conf, domain: '*', limit_type: soft, limit_item: nofile, value: 10}",
                "- authorized-key: {path: $DIR/ssh/keys, user: root, key: ssh-rsa AAAA}"
            })
    void editsConfiguration(String steps) throws Exception {
        createContract(steps).withSecret("token", "tiger-lily").verify();
    }

    @Test
    void createsPrivatePath() throws Exception {
        createContract("- private-path: {path: $DIR/new}")
                .changing(Change.EVERY_RUN)
                .withoutComparingSimulation()
                .verify();
    }

    @Test
    void copiesFileFromNamedHost() throws Exception {
        createContract("- copy: {src_host: host, src: $DIR/app.tmpl, dest: $DIR/app.conf}")
                .verify();
    }

    @Test
    void fetchesFile(@TempDir Path controller) throws Exception {
        createContract("- fetch: {src: $DIR/app.conf, dest: '" + controller + "/{{ run.id }}'}")
                .changing(Change.NEVER)
                .verify();
    }

    @Test
    void requestsUrl() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            createContract("- uri: {url: 'http://127.0.0.1:"
                            + server.getAddress().getPort() + "/'}")
                    .changing(Change.NEVER)
                    .verify();
        } finally {
            server.stop(0);
        }
    }

    private static StepContract createContract(String steps) {
        return StepContract.forSteps(steps).withFile("app.conf", "old").withFile("app.tmpl", "{{ 1 + 1 }}\n");
    }
}
