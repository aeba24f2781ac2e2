package dev.runbook.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A namespace comes back into a real API server, by the command and by the page. Screenshots remain in {@code target/pages}. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
class UndeleteTest {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("not-for-every-eye-to-see".getBytes(StandardCharsets.UTF_8));

    private static final String CREATE = """
        kubectl create -f '%s'
        until kubectl get widgets; do sleep 1; done
        uid=$(kubectl -n shop get deployment web -o 'jsonpath={.metadata.uid}')
        kubectl create -f - <<END
        apiVersion: example.org/v1
        kind: Widget
        metadata: {name: blue, namespace: shop, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: $uid}]}
        spec: {size: 3}
        END
        kubectl -n shop wait pvc/orders '--for=jsonpath={.status.phase}=Bound' --timeout 2m
        kubectl -n shop rollout status deployment/web
        """.formatted(Program.home().resolve("src/test/resources/undelete/shop.yml"));

    /** All but UIDs, times, and who chose the volume. */
    private static final String OBJECTS = """
        kubectl -n shop get -o yaml ns/shop deploy/web svc/web cm/prices secret/bank pvc/orders crd/widgets.example.org widget/blue >objects
        grep -vE 'uid:|resourceVersion:|Time(stamp)?:|bound-by-controller' objects
        """;

    @TempDir
    private Path folder;

    @Test
    void aNamespaceComesBackAsItWas() throws Exception {
        try (var cluster = new LocalKubernetes(folder.resolve("cluster"))) {
            cluster.start();
            var store = SampleStore.make(folder);
            cluster.sh(CREATE);
            store.add(Instant.parse("2026-12-01T03:00:00Z"), cluster.snapshot());
            cluster.sh("kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"four euros\"}}'");
            var last = store.add(Instant.parse("2026-12-02T03:00:00Z"), cluster.snapshot());
            var before = cluster.sh(OBJECTS);
            cluster.sh("kubectl delete namespace shop --wait=false");
            store.add(Instant.parse("2026-12-03T03:00:00Z"), cluster.snapshot());
            cluster.sh("kubectl delete namespace shop --ignore-not-found; kubectl delete crd widgets.example.org");
            store.add(Instant.parse("2026-12-04T03:00:00Z"), cluster.snapshot());

            var program = new Program(folder.resolve("state"));
            var from = List.of(
                    store.folder().toString(),
                    "--identity=" + store.identity(),
                    "--kubeconfig=" + cluster.kubeconfig());
            assertThat(program.run(with(from, "undelete", "widget/shop/blue", "--dry-run", "--from"))
                            .expect(ExitCode.DONE)
                            .stdout())
                    .contains(
                            "+ Deployment.apps shop/web  (owns Widget",
                            "+ Secret shop/bank  (named by Deployment",
                            "widgets.example.org  (defines")
                    .doesNotContain("Service");
            var undeleted =
                    program.run(with(from, "undelete", "shop", "-y", "--from")).expect(ExitCode.DONE);
            assertThat(undeleted.toString())
                    .contains("From " + last, "its volume disk exists")
                    .doesNotContain(SECRET);
            assertThat(cluster.sh(OBJECTS)).isEqualTo(before);

            cluster.sh("kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"five euros\"}}'; kubectl -n"
                    + " shop delete secret bank");
            program.run(with(from, "undelete", "shop", "-y", "--from")).expect(ExitCode.DONE);
            assertThat(cluster.sh(OBJECTS)).isEqualTo(before.replace("four euros", "five euros"));

            var served = program.start(with(from, "browse")).awaitLine(Program.LIMIT, "Open ");
            try (var browser = new Chromium(Chromium.program().orElseThrow(), folder.resolve("profile"))) {
                var address = served.stdout().substring("Open ".length()).strip();
                var page = new Keyboard(browser, browser.open(URI.create(address), 1400));
                searches(page);
                assertThat(program.state().resolve("browse.log"))
                        .content()
                        .contains("looked at the values of secrets/shop/bank");

                cluster.sh("kubectl delete namespace shop; kubectl delete pv disk");
                program.run(with(from, "undelete", "persistentvolume/disk", "-y", "--from"))
                        .expect(ExitCode.DONE);
                // Not Released, which deletes a disk.
                cluster.sh("kubectl wait pv/disk '--for=jsonpath={.status.phase}=Available'");
                page.search("name", "shop")
                        .follow("namespaces/shop")
                        .focus("tbody tr:last-child td:last-child a")
                        .enter()
                        .look("plan");
                assertThat(page.follow("Bring back").text()).contains("Undeleted");
                assertThat(cluster.sh(OBJECTS)).isEqualTo(before);
                assertThat(browser.complaints()).isEmpty();
            } finally {
                served.signal("TERM").exitCode(Program.LIMIT);
            }
            assertThat(cluster.sh("head -qn 1 " + program.state() + "/cache/index/*")
                            .lines())
                    .hasSize(4)
                    .containsOnly("age-encryption.org/v1");
        }
    }

    private static void searches(Keyboard page) throws IOException, InterruptedException {
        page.look("backups");
        assertThat(page.search("label", "app=web").look("search").text()).contains("deployments/shop/web", "deleted");
        assertThat(page.search("text", "every-eye").text()).contains("0 found");
        assertThat(page.search("text", "three euros")
                        .follow("configmaps/shop/prices")
                        .text())
                .contains("<b>bold</b>");
        assertThat(page.follow("Compare").text()).contains("-  apple: three euros", "+  apple: five euros");
        page.focus("[name=to]").browser().press(page.session(), "ArrowDown", 40);
        assertThat(page.follow("Compare").look("difference").text()).contains("+  apple: four euros");
        assertThat(page.search("name", "bank").follow("secrets/shop/bank").text())
                .contains("(hidden)")
                .doesNotContain(SECRET);
        assertThat(page.follow("Show the values").text()).contains(SECRET);
    }

    private static List<String> with(List<String> last, String... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }

    /** A page for a user without a mouse. */
    private record Keyboard(Chromium browser, String session) {
        String text() throws InterruptedException {
            return browser.evaluate(session, "document.body.innerText");
        }

        Keyboard search(String field, String value) throws InterruptedException {
            follow("Backups of etcd").focus("[name=" + field + "]");
            browser.type(session, value);
            return enter();
        }

        Keyboard follow(String text) throws InterruptedException {
            return tabUntil("matches('a, button') && document.activeElement.innerText.startsWith('" + text + "')")
                    .enter();
        }

        Keyboard focus(String selector) throws InterruptedException {
            return tabUntil("matches('" + selector + "')");
        }

        private Keyboard tabUntil(String holds) throws InterruptedException {
            for (int tabs = 0;
                    !browser.evaluate(session, "document.activeElement." + holds)
                            .equals("true");
                    tabs++) {
                assertThat(tabs).as("tabs until %s", holds).isLessThan(100);
                browser.press(session, "Tab", 9);
            }
            return this;
        }

        Keyboard enter() throws InterruptedException {
            browser.navigate(session, () -> browser.press(session, "Enter", 13));
            return this;
        }

        Keyboard look(String name) throws IOException, InterruptedException {
            for (int width : List.of(400, 1400)) {
                browser.show(session, width, width == 400 ? "dark" : "light");
                assertThat(browser.evaluate(
                                session, "document.documentElement.scrollWidth > document.documentElement.clientWidth"))
                        .isEqualTo("false");
                Files.write(
                        Files.createDirectories(Path.of("target/pages")).resolve(name + "-" + width + ".png"),
                        browser.screenshot(session));
            }
            return this;
        }
    }
}
