package dev.runbook.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.LocalKubernetes;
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

/**
 * Undeletes a namespace on a real API server, both from the command line and from the web page. Screenshots are saved
 * in {@code target/pages}.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
class UndeleteTest {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("not-for-every-eye-to-see".getBytes(StandardCharsets.UTF_8));

    private static final String CREATE =
            """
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
            """.formatted(CliRunner.home().resolve("tests/src/test/resources/undelete/shop.yml"));

    /**
     * A script that prints the objects without UIDs, resource versions, timestamps and the bound-by-controller
     * annotation.
     */
    private static final String OBJECTS = """
        kubectl -n shop get -o yaml ns/shop deploy/web svc/web cm/prices secret/bank pvc/orders crd/widgets.example.org widget/blue >objects
        grep -vE 'uid:|resourceVersion:|Time(stamp)?:|bound-by-controller' objects
        """;

    @TempDir
    private Path directory;

    @Test
    void restoresDeletedNamespaceWithOriginalContent() throws Exception {
        try (var cluster = new LocalKubernetes(directory.resolve("cluster"))) {
            cluster.start();
            var store = SampleStore.create(directory);
            cluster.runShell(CREATE);
            store.add(Instant.parse("2026-12-01T03:00:00Z"), cluster.saveSnapshot());
            cluster.runShell("kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"four euros\"}}'");
            var last = store.add(Instant.parse("2026-12-02T03:00:00Z"), cluster.saveSnapshot());
            var before = cluster.runShell(OBJECTS);
            cluster.runShell("kubectl delete namespace shop --wait=false");
            store.add(Instant.parse("2026-12-03T03:00:00Z"), cluster.saveSnapshot());
            cluster.runShell(
                    "kubectl delete namespace shop --ignore-not-found; kubectl delete crd widgets.example.org");
            store.add(Instant.parse("2026-12-04T03:00:00Z"), cluster.saveSnapshot());

            var program = new CliRunner(directory.resolve("state"));
            var from = List.of(
                    store.directory().toString(),
                    "--identity=" + store.identity(),
                    "--kubeconfig=" + cluster.kubeconfig());
            assertThat(program.run(prependArguments(from, "undelete", "widget/shop/blue", "--dry-run", "--from"))
                            .expect(ExitCode.DONE)
                            .stdout())
                    .contains(
                            "+ Deployment.apps shop/web  (owns Widget",
                            "+ Secret shop/bank  (referenced by Deployment",
                            "widgets.example.org  (defines")
                    .doesNotContain("Service");
            var undeleted = program.run(prependArguments(from, "undelete", "shop", "-y", "--from"))
                    .expect(ExitCode.DONE);
            assertThat(undeleted.toString())
                    .contains("Restoring from " + last, "volume disk exists")
                    .doesNotContain(SECRET);
            assertThat(cluster.runShell(OBJECTS)).isEqualTo(before);

            cluster.runShell(
                    "kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"five euros\"}}'; kubectl -n"
                            + " shop delete secret bank");
            program.run(prependArguments(from, "undelete", "shop", "-y", "--from"))
                    .expect(ExitCode.DONE);
            assertThat(cluster.runShell(OBJECTS)).isEqualTo(before.replace("four euros", "five euros"));

            var served = program.start(prependArguments(from, "browse")).awaitLine(CliRunner.TIMEOUT, "Open ");
            try (var browser = new Chromium(Chromium.findBinary().orElseThrow(), directory.resolve("profile"))) {
                var address = served.stdout().substring("Open ".length()).strip();
                var page = new Keyboard(browser, browser.open(URI.create(address), 1400));
                assertSearchResults(page);
                assertThat(program.state().resolve("browse.log"))
                        .content()
                        .contains("viewed the secret values of secrets/shop/bank");

                cluster.runShell("kubectl delete namespace shop; kubectl delete pv disk");
                program.run(prependArguments(from, "undelete", "persistentvolume/disk", "-y", "--from"))
                        .expect(ExitCode.DONE);
                // The PersistentVolume must not be in the Released phase, in which its disk would be deleted.
                cluster.runShell("kubectl wait pv/disk '--for=jsonpath={.status.phase}=Available' --timeout 2m");
                page.search("name", "shop")
                        .follow("namespaces/shop")
                        .focus("tbody tr:last-child td:last-child a")
                        .enter()
                        .checkLayoutAndSaveScreenshots("plan");
                assertThat(page.follow("Restore the objects").text()).contains("Undeleted");
                assertThat(cluster.runShell(OBJECTS)).isEqualTo(before);
                assertThat(browser.consoleMessages()).isEmpty();
            } finally {
                served.signal("TERM").awaitExitCode(CliRunner.TIMEOUT);
            }
            assertThat(cluster.runShell("head -qn 1 " + program.state() + "/cache/index/*")
                            .lines())
                    .hasSize(4)
                    .containsOnly("age-encryption.org/v1");
        }
    }

    private static void assertSearchResults(Keyboard page) throws IOException, InterruptedException {
        page.checkLayoutAndSaveScreenshots("backups");
        assertThat(page.search("label", "app=web")
                        .checkLayoutAndSaveScreenshots("search")
                        .text())
                .contains("deployments/shop/web", "deleted");
        assertThat(page.search("text", "every-eye").text()).contains("0 objects found");
        assertThat(page.search("text", "three euros")
                        .follow("configmaps/shop/prices")
                        .text())
                .contains("<b>bold</b>");
        assertThat(page.follow("Compare").text()).contains("-  apple: three euros", "+  apple: five euros");
        page.focus("[name=to]").browser().press(page.session(), "ArrowDown", 40);
        assertThat(page.follow("Compare")
                        .checkLayoutAndSaveScreenshots("difference")
                        .text())
                .contains("+  apple: four euros");
        assertThat(page.search("name", "bank").follow("secrets/shop/bank").text())
                .contains("(hidden)")
                .doesNotContain(SECRET);
        assertThat(page.follow("Show values").text()).contains(SECRET);
    }

    private static List<String> prependArguments(List<String> last, String... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }

    /** Operates a page using only the keyboard. */
    private record Keyboard(Chromium browser, String session) {
        String text() throws InterruptedException {
            return browser.evaluate(session, "document.body.innerText");
        }

        Keyboard search(String field, String value) throws InterruptedException {
            follow("etcd backups").focus("[name=" + field + "]");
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

        private Keyboard tabUntil(String condition) throws InterruptedException {
            for (int tabs = 0;
                    !browser.evaluate(session, "document.activeElement." + condition)
                            .equals("true");
                    tabs++) {
                assertThat(tabs).as("tabs until %s", condition).isLessThan(100);
                browser.press(session, "Tab", 9);
            }
            return this;
        }

        Keyboard enter() throws InterruptedException {
            browser.navigate(session, () -> browser.press(session, "Enter", 13));
            return this;
        }

        Keyboard checkLayoutAndSaveScreenshots(String name) throws IOException, InterruptedException {
            for (int width : List.of(400, 1400)) {
                browser.emulateDisplay(session, width, width == 400 ? "dark" : "light");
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
