package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.runbook.cli.install.ObservedService.Reaction;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.fleet.CertificateAuthority;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Breaks the protection of a cluster in twelve ways. Within five minutes, the installed service must repair each fault, or
 * else the verdict must name the cause, the heartbeat must stop, and the printed fix must work. Each case ends with the verdict
 * "protected", a heartbeat, and a restore that has every write that was acknowledged before the end of the printed period.
 *
 * <p>All settings have their defaults. The service looks for silent damage every 45 minutes, and the two cases that need such
 * a check make it due at once. {@code -Dcases=REGEX} selects cases by name. Needs the packages of the profile {@code dist}.
 */
@Tag("package")
@Tag("fleet")
@Tag("thorough")
class ProtectionFaultsTest {
    private static final String FAILED = "FAILED";

    /** Overwrites some bytes of the file in {@code $file}, and keeps its size and its time. */
    private static final String DAMAGE_FILE = """
            touch -r "$file" "/tmp/time-$$"
            printf damage | dd of="$file" bs=1 seek=400 conv=notrunc status=none
            touch -r "/tmp/time-$$" "$file"
            """;

    private record Fault(
            String name, Consumer<ObservedService> installation, Function<ObservedService, Reaction> test) {
        Fault(String name, Function<ObservedService, Reaction> test) {
            this(name, ObservedService::installWithDirectory, test);
        }
    }

    @TempDir
    private Path directory;

    private final Map<String, Reaction> reactions = new ConcurrentHashMap<>();
    private ProtectedSite site;
    private ObjectStorage storage;

    @AutoClose
    private final Closer closer = Closer.create();

    @BeforeEach
    void startSite() throws IOException {
        var fleet = TestCluster.startWithExternalEtcd(DebianSuite.TRIXIE, 4);
        closer.register(fleet::close);
        var restoreTarget = TestCluster.startWithExternalEtcd(DebianSuite.TRIXIE, 1);
        closer.register(restoreTarget::close);
        var machine = new ProtectingMachine(directory);
        closer.register(machine::close);
        storage = ObjectStorage.start(directory.resolve("s3"), machine.findGateway());
        closer.register(() -> storage.close());
        site = new ProtectedSite(fleet, restoreTarget, machine);
        closer.register(site::close);
    }

    @Test
    void repairsOrReportsEveryFault() {
        // Each list has its own service. The lists that take longest come first.
        var ofOneService = List.of(
                select(
                        new Fault("killed-service", this::killService),
                        new Fault("damaged-piece", this::damagePiece),
                        new Fault("erased-store", this::eraseStore)),
                select(new Fault("frozen-service", this::freezeService)),
                select(new Fault("read-only-store", this::remountStoreReadOnly)),
                select(new Fault("full-store", this::fillStore)),
                select(new Fault("revoked-ssh-key", this::revokeSshKey)),
                select(new Fault("rotated-s3-key", this::installWithBucket, this::rotateS3Key)),
                select(new Fault("damaged-backup", this::damageBackup)));
        var ofCluster = select(
                new Fault("emptied-etcd", this::emptyEtcd),
                new Fault("new-ca", this::replaceCa),
                new Fault("replaced-host", this::replaceHost));
        var names = Stream.concat(ofOneService.stream().flatMap(List::stream), ofCluster.stream())
                .map(Fault::name)
                .toList();
        assertThat(names).as("the selected cases").isNotEmpty();

        try (var threads = Executors.newCachedThreadPool()) {
            for (var faults : ofOneService) {
                threads.execute(() -> runOneAtATime(faults));
                // The installations wait for each other in the order of their arrival.
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
            }
        }
        runOneAtATime(ofCluster);

        var table = names.stream().map(this::formatRow).collect(Collectors.joining("\n"));
        System.out.printf("%-16s %-18s %7s  %s%n%s%n", "FAULT", "OUTCOME", "SECONDS", "MESSAGE", table);
        assertThat(names.stream().filter(this::hasFailed)).as(table).isEmpty();
    }

    private static List<Fault> select(Fault... faults) {
        return Stream.of(faults)
                .filter(fault -> fault.name().matches(System.getProperty("cases", ".*")))
                .toList();
    }

    /** One service goes through these faults, unless a case fails and leaves it in an unknown state. */
    private void runOneAtATime(List<Fault> faults) {
        ObservedService service = null;
        for (var fault : faults) {
            boolean isNew = service == null;
            service = service == null ? new ObservedService(site, fault.name()) : service;
            Reaction reaction;
            try {
                if (isNew) {
                    fault.installation().accept(service);
                }
                reaction = fault.test().apply(service);
            } catch (RuntimeException | AssertionError e) {
                reaction = new Reaction(FAILED, Duration.ZERO, e.toString());
            }
            reactions.put(fault.name(), reaction);
            System.out.println("Result: " + formatRow(fault.name()));
            if (hasFailed(fault.name()) || fault.equals(faults.getLast())) {
                service.stop();
                service = null;
            }
        }
    }

    private boolean hasFailed(String name) {
        return Objects.requireNonNull(reactions.get(name)).outcome().equals(FAILED);
    }

    private String formatRow(String name) {
        var reaction = Objects.requireNonNull(reactions.get(name));
        return "%-16s %-18s %7s  %s"
                .formatted(
                        name,
                        reaction.outcome(),
                        hasFailed(name) ? "-" : reaction.delay().toSeconds(),
                        reaction.message().replaceAll("\\s+", " "));
    }

    private Reaction killService(ObservedService service) {
        service.injectScript("systemctl kill -s KILL " + service.unit());
        return service.expectRepair(() -> !service.run("systemctl show --value -p NRestarts " + service.unit())
                .strip()
                .equals("0"));
    }

    /** The process exists but does nothing, as after a deadlock. */
    private Reaction freezeService(ObservedService service) {
        service.injectScript("systemctl kill -s STOP " + service.unit());
        var reported = service.expectReport("nothing has been shipped");
        service.followFirstFix();
        return service.expectRecovery(reported);
    }

    private Reaction remountStoreReadOnly(ObservedService service) {
        // The kernel refuses while a file is being written.
        service.injectScript("until mount -o remount,ro " + service.disk() + "; do sleep 0.1; done");
        var reported = service.expectReport("read-only file system");
        service.run("mount -o remount,rw " + service.disk());
        service.followFirstFix();
        return service.expectRecovery(reported);
    }

    private Reaction fillStore(ObservedService service) {
        service.injectScript("if cat /dev/zero >" + service.disk() + "/other-data; then exit 1; fi");
        var reported = service.expectReport("no space left");
        service.run("rm " + service.disk() + "/other-data");
        service.followFirstFix();
        return service.expectRecovery(reported);
    }

    /** The open connections keep working. The key stays revoked, and root has another one. */
    private Reaction revokeSshKey(ObservedService service) {
        service.inject(() -> site.fleet()
                .nodes()
                .forEach(host -> ProtectedSite.run(
                        host, "sed -i '/key-of-" + service.name() + "$/d' /root/.ssh/authorized_keys")));
        var reported = service.expectReport("refuses new logins");
        var fixes = service.listFixes();
        assertThat(site.execute(service.name(), fixes.getFirst()).stdout()).contains("etcd1", "Nothing was changed");
        service.runAsOperator(fixes.getLast());
        return service.expectRecovery(reported);
    }

    private void installWithBucket(ObservedService service) {
        service.setVariables(formatS3Key());
        service.install(storage.url(service.name()));
    }

    private String formatS3Key() {
        return storage.environment().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }

    private Reaction rotateS3Key(ObservedService service) {
        service.inject(() -> {
            try {
                storage = storage.restartWithSecret("rotated-secret-access-key");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        var reported = service.expectReport("the server rejected");
        service.setVariables(formatS3Key());
        service.followFirstFix();
        return service.expectRecovery(reported);
    }

    /** Each verdict reads the last four pieces, so only an audit finds this one. A start of the service makes the audit due. */
    private Reaction damagePiece(ObservedService service) {
        var listPieces = "cd " + service.directory() + "/log/*/; ls | sort";
        Poller.pollUntil(
                "ten pieces",
                Duration.ofMinutes(2),
                () -> service.run(listPieces).lines().count() >= 10 ? "" : "too few");
        // A name begins with a range of entries. After a change of the member, a merged piece has the same entry.
        service.injectScript("""
                systemctl kill -s KILL %1$s
                entry=$(%2$s | sed -n '5s/-.*//p')
                cd %3$s/log/*/
                for file in $(ls | awk -F- -v entry="$entry" '$1 <= entry + 0 && $2 >= entry + 0'); do
                %4$s
                done
                """.formatted(service.unit(), listPieces, service.directory(), DAMAGE_FILE));
        return service.expectRepair(service::hasNewBackup);
    }

    /** Makes the next verification due by moving the recorded check results 45 minutes back. */
    private Reaction damageBackup(ObservedService service) {
        service.injectScript("cd " + service.directory() + "; file=$(ls ./*.db.zst.age)\n" + DAMAGE_FILE + """
                sed -i -E "s/(\\"at\\" *: *\\")[^\\"]*/\\1$(date -u -d '-45 min' +%FT%TZ)/" ./*.check-*.json
                """);
        return service.expectRepair(service::hasNewBackup);
    }

    /** A cleanup job deletes every object. The repair includes a drill. */
    private Reaction eraseStore(ObservedService service) {
        site.runWithoutOtherDrills(() -> {
            service.injectScript("find " + service.directory() + " -type f ! -name '.*' -delete");
            service.awaitAction(() -> service.readLogSinceFault().contains("The drill has passed"));
        });
        return service.expectRepair(service::hasNewBackup);
    }

    private Reaction emptyEtcd(ObservedService service) {
        var reported = new AtomicReference<Reaction>();
        site.runWithoutWrites(() -> {
            // The writes of the last ten seconds may be lost.
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(10));
            var keys = site.takeAcknowledgedKeys();
            service.inject(site::eraseCluster);
            reported.set(service.expectReport("has lost data"));
            service.followFirstFix();
            site.expectKeysAgain(keys);
        });
        return service.expectRecovery(reported.get());
    }

    private Reaction replaceCa(ObservedService service) {
        var ca = new CertificateAuthority("new-etcd-ca");
        var certificate = ca.caCertificateAndKey().certificate();
        service.inject(() -> {
            for (var host : site.fleet().nodes()) {
                var issued = ca.issueCertificate(
                        "CN=" + host.name(), List.of(host.name(), "localhost"), List.of(host.address(), "127.0.0.1"));
                ProtectedSite.run(host, """
                        systemctl stop etcd
                        cd /etc/etcd/pki
                        printf %%s '%s' >ca.crt
                        for role in server peer healthcheck-client; do printf %%s '%s' >$role.crt; printf %%s '%s' >$role.key; done
                        """.formatted(certificate, issued.certificate(), issued.key()));
            }
            site.startMembers();
        });
        var reaction = service.expectRepair(service::hasNewBackup);
        for (var host : site.listFirstMembers()) {
            assertThat(fetchHostFile(service, host.name(), "ca.crt")).isEqualTo(certificate);
        }
        return reaction;
    }

    /** The service does not know the host key of the new host. */
    private Reaction replaceHost(ObservedService service) {
        var inventory = site.fleet().nodes().stream()
                .filter(host -> !host.name().equals("etcd3"))
                .map(host -> host.name() + " ansible_user=root ansible_host=" + host.address() + "\n")
                .collect(Collectors.joining("", "[etcd]\n", "[kube_control_plane]\n"));
        service.run("printf '" + inventory + "' >replaced.ini");
        service.inject(() -> {
            site.fleet().node("etcd3").kill();
            site.execute(
                            service.name(),
                            "runbook apply replace-member -i replaced.ini -e old_member=etcd3 -e member=etcd4 -y")
                    .requireSuccess("replace the member");
        });
        var reported = service.expectReport("member etcd4");
        service.followFirstFix();
        var reaction = service.expectRecovery(reported);
        assertThat(fetchHostFile(service, "etcd4", "peer.crt"))
                .isEqualTo(ProtectedSite.run(site.fleet().node("etcd4"), "cat /etc/etcd/pki/peer.crt"));
        return reaction;
    }

    /** Returns a file of a host in the newest backup. */
    private static String fetchHostFile(ObservedService service, String host, String file) {
        return service.run("""
                files=$(mktemp -d)
                output=$(runbook backups fetch --identity %s-recovery.txt --files "$files" 2>&1) || { echo "$output"; exit 1; }
                tar -xOf "$files/%s.tar" --wildcards '*etc/etcd/pki/%s' 2>/dev/null
                """.formatted(service.name(), host, file));
    }
}
