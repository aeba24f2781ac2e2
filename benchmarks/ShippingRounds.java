import dev.runbook.cli.backups.ShippingLoop;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.history.shipping.InventoryCluster;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Runs the shipper's rounds without their pauses, for benchmarks/log-shipping. Arguments: FLEET STORE RECIPIENT SIGNING-KEY ROUNDS */
void main(String[] arguments) throws Exception {
    var fleet = Path.of(arguments[0]);
    int rounds = Integer.parseInt(arguments[4]);
    var environment = CommandEnvironment.ofProcess();
    var connections = ConnectionOptions.withKnownHosts(environment, fleet.resolve("known_hosts"));
    var hosts = ClusterSession.selectHosts(
                    Terminal.of(environment, new OutputOptions()), List.of(fleet.resolve("inventory.yml")), connections, List.of("etcd"))
            .orElseThrow();
    var calls = new ConcurrentSkipListMap<String, Long>();
    var directory = new FileSystemBackupStore(Path.of(arguments[1]));
    var store = (BackupStore) Proxy.newProxyInstance(BackupStore.class.getClassLoader(), new Class<?>[] {BackupStore.class}, (_, method, values) -> {
        calls.merge(method.getName(), 1L, Long::sum);
        try {
            return method.invoke(directory, values);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    });
    var now = new AtomicReference<>(Instant.now());
    var clock = ((InstantSource) now::get).withZone(ZoneOffset.UTC);
    var background = Executors.newCachedThreadPool();
    var target = new ShippingTarget(store, List.of(arguments[2]), Optional.of(SshSigner.read(Path.of(arguments[3]), Optional.empty())));
    try (var cluster = new InventoryCluster(
                    ShippingLoop.openHosts(new CliHostConnector(connections), hosts),
                    () -> { throw new IOException("no backup is expected"); },
                    List.of(),
                    target,
                    Clock.systemUTC());
            var shipper = new LogShipper(
                    cluster,
                    target,
                    clock,
                    background,
                    System.out::println)) {
        for (int round = 1; round <= rounds; round++) {
            now.updateAndGet(time -> time.plus(LogShipper.ROUND_INTERVAL));
            shipper.runRound();
            if (round % Math.max(1, rounds / 5) == 0) {
                background.submit(System::gc).get();
                var resident = Files.readAllLines(Path.of("/proc/self/status")).stream().filter(line -> line.startsWith("VmRSS")).findFirst();
                System.out.printf("== round %d: %.1f MiB of heap in use, %d threads, %s%n",
                        round,
                        (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) / 1048576.0,
                        Thread.activeCount(),
                        resident.orElse("").replaceAll("\\s+", " "));
            }
        }
    }
    calls.keySet().retainAll(Set.of("create", "list", "read"));
    calls.replaceAll((_, count) -> count * 17_280 / rounds);
    System.out.println("== calls to the store for each day: " + calls);
    System.exit(0);
}
