package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.runbook.fleet.ExecResult;
import dev.runbook.fleet.Poller;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** An installed service with its own store, SSH key and heartbeat URL, as its operator sees it. Not thread-safe. */
final class ObservedService {
    private static final Duration DEADLINE = Duration.ofMinutes(5);

    /** Each {@code backups status} starts a JVM. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(20);

    /** A protected cluster has a heartbeat every minute. */
    private static final Duration SILENCE = Duration.ofSeconds(80);

    private static final Pattern END_OF_PERIOD = Pattern.compile("Recoverable period: \\S+ to (\\S+)");
    private static final Pattern COMMAND = Pattern.compile("`((?:runbook|systemctl) [^`]+)`");

    /**
     * How a fault has ended.
     *
     * @param delay the time from the fault to the first verdict that has shown the repair or named the cause
     */
    record Reaction(String outcome, Duration delay, String message) {}

    private record Status(Instant time, ExecResult result) {
        Optional<String> findLine(String regex) {
            return result.stdout()
                    .lines()
                    .filter(Pattern.compile(regex).asPredicate())
                    .findFirst()
                    .map(String::strip);
        }

        Instant findEndOfPeriod() {
            var end = END_OF_PERIOD.matcher(result.stdout());
            return end.find() ? Instant.parse(end.group(1)) : Instant.EPOCH;
        }
    }

    private final ProtectedSite site;
    private final String name;
    private String variables = "";
    private Instant faultTime = Instant.EPOCH;
    private List<String> backupsBeforeFault = List.of();
    private String report = "";

    ObservedService(ProtectedSite site, String name) {
        this.site = site;
        this.name = name;
    }

    String name() {
        return name;
    }

    String unit() {
        return "runbook-protect-" + name;
    }

    /** Returns the mount point of the file system that has the directory store. */
    String disk() {
        return "/var/backups/" + name;
    }

    String directory() {
        return disk() + "/" + name;
    }

    /** Sets the assignments with which the operator passes the credentials of the store. */
    void setVariables(String variables) {
        this.variables = variables;
    }

    String run(String script) {
        return site.machine().run(script);
    }

    void installWithDirectory() {
        run("mkdir -p %1$s; mount -t tmpfs -o size=32m,mode=755 store %1$s".formatted(disk()));
        install(directory());
    }

    void install(String store) {
        var key = run(
                "ssh-keygen -q -t ed25519 -N '' -C key-of-%1$s -f key-of-%1$s; cat key-of-%1$s.pub".formatted(name));
        site.fleet()
                .nodes()
                .forEach(host -> ProtectedSite.run(host, "echo '" + key + "' >>/root/.ssh/authorized_keys"));
        runAsOperator("RUNBOOK_HEARTBEAT_URL=%s runbook protect %s --private-key key-of-%s --to '%s' -y"
                .formatted(site.formatHeartbeatUrl(name), formatLogin(), name, store));
    }

    private String formatLogin() {
        return "root@" + site.fleet().nodes().getFirst().address();
    }

    void runAsOperator(String command) {
        site.runWithoutOtherDrills(
                () -> site.execute(name, variables + " " + command).requireSuccess(command));
    }

    /** Causes a fault, which starts the five minutes. */
    void inject(Runnable fault) {
        awaitHeartbeatAfter(Instant.EPOCH);
        backupsBeforeFault = listBackups();
        fault.run();
        faultTime = Instant.now();
        System.out.println(faultTime + " [" + name + "] The fault has begun.");
    }

    void injectScript(String script) {
        inject(() -> run(script));
    }

    private List<String> listBackups() {
        return run("find " + directory() + " -name '*.db.json' 2>/dev/null || :")
                .lines()
                .toList();
    }

    boolean hasNewBackup() {
        return !backupsBeforeFault.containsAll(listBackups());
    }

    String readLogSinceFault() {
        return run("journalctl -o cat -u " + unit() + " --since @" + faultTime.getEpochSecond());
    }

    void awaitAction(BooleanSupplier hasActed) {
        Poller.pollUntil(
                "a repair",
                Duration.between(Instant.now(), faultTime.plus(DEADLINE)),
                () -> hasActed.getAsBoolean() ? "" : "the service has not acted");
    }

    /** Expects the verdict "protected" within five minutes. It counts only after evidence that the service has acted. */
    Reaction expectRepair(BooleanSupplier hasActed) {
        awaitAction(hasActed);
        var status = awaitProtection(faultTime.plus(DEADLINE));
        var reason = readLogSinceFault()
                .lines()
                .filter(line -> line.startsWith("Taking a backup"))
                .findFirst();
        return new Reaction(
                "repaired",
                Duration.between(faultTime, status.time()),
                reason.orElse("Shipping has resumed.") + " " + prove(status));
    }

    /** Expects within five minutes that the verdict is not "protected", that it names the cause, and that the heartbeat stops. */
    Reaction expectReport(String cause) {
        var deadline = faultTime.plus(DEADLINE);
        var status = awaitStatus(
                cause,
                deadline,
                found -> !found.result().succeeded() && found.findLine(cause).isPresent());
        Poller.pollUntil(
                "the end of the heartbeat",
                Duration.between(Instant.now(), deadline.plus(SILENCE)),
                () -> site.findLastHeartbeat(name).plus(SILENCE).isBefore(Instant.now()) ? "" : "it continues");
        assertThat(site.findLastHeartbeat(name)).as("the last heartbeat").isBefore(deadline);
        var later = readStatus().result();
        assertThat(later.succeeded())
                .as("the later verdict: %s", later.stdout())
                .isFalse();
        report = later.stdout();
        return new Reaction(
                "reported",
                Duration.between(faultTime, status.time()),
                status.findLine(cause).orElseThrow());
    }

    /** Returns the commands that the report has suggested. The operator supplies only the login and the confirmation. */
    List<String> listFixes() {
        var fixes = report.lines()
                .filter(line -> !line.contains("The service on this machine reports"))
                .flatMap(line -> COMMAND.matcher(line).results())
                .map(found -> found.group(1).replace("USER@HOST", formatLogin()))
                .map(command -> command + (command.matches("runbook (apply|protect) .*") ? " -y" : ""))
                .toList();
        assertThat(fixes).as("the commands in the report: %s", report).isNotEmpty();
        return fixes;
    }

    void followFirstFix() {
        runAsOperator(listFixes().getFirst());
    }

    /** Waits for the verdict "protected" after a fix, and checks that verdict with a restore. */
    Reaction expectRecovery(Reaction reported) {
        var status = awaitProtection(Instant.now().plus(DEADLINE));
        return new Reaction("reported and fixed", reported.delay(), reported.message() + " " + prove(status));
    }

    /** The period must reach beyond this call, so that it has the writes during the fault. */
    private Status awaitProtection(Instant deadline) {
        var start = Instant.now();
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(8));
        return awaitStatus(
                "protected",
                deadline,
                found -> found.result().succeeded() && found.findEndOfPeriod().isAfter(start));
    }

    private String prove(Status status) {
        int writes = site.restoreAndCompare(name, variables, status.findEndOfPeriod());
        awaitHeartbeatAfter(status.time().minusSeconds(8));
        return "A restore has all " + writes + " writes.";
    }

    private void awaitHeartbeatAfter(Instant time) {
        Poller.pollUntil(
                "a heartbeat",
                SILENCE.multipliedBy(2),
                () -> site.findLastHeartbeat(name).isAfter(time) ? "" : "none has arrived");
    }

    /** Polls until the status is as expected. Shortens the last pause, so that the last attempt starts at the deadline. */
    private Status awaitStatus(String description, Instant deadline, Predicate<Status> isExpected) {
        while (true) {
            var status = readStatus();
            if (isExpected.test(status)) {
                return status;
            }
            assertThat(status.time())
                    .withFailMessage(
                            "the verdict has not shown \"%s\" in time: %s",
                            description, status.result().stdout())
                    .isBefore(deadline);
            var next = Comparators.min(status.time().plus(STATUS_INTERVAL), deadline);
            Uninterruptibles.sleepUninterruptibly(Duration.between(Instant.now(), next.plusMillis(10)));
        }
    }

    private Status readStatus() {
        return new Status(
                Instant.now(), site.execute(name, "runbook backups status -i /etc/runbook/" + name + "/inventory.yml"));
    }

    /** Ends the service, even if it is frozen, and prints its log. */
    void stop() {
        var _ = site.execute(
                name,
                "systemctl kill -s CONT %1$s || :; systemctl stop %1$s || :; journalctl -o short-iso -u %1$s"
                        .formatted(unit()));
    }
}
