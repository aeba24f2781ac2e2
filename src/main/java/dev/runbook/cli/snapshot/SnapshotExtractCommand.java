package dev.runbook.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.KubernetesObjectExtractor;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.objects.undelete.TransientObjectFilter;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "extract",
        description =
                "Writes the objects in a namespace as YAML files for `kubectl apply`, including Secret values. The"
                        + " file names sort in dependency order. UIDs, owner references, timestamps and other fields"
                        + " set by the API server are removed, and Jobs are suspended. Events, Leases, completed Jobs"
                        + " and objects that controllers recreate (such as Endpoints and the Pods of a Deployment) are"
                        + " omitted unless you pass --all. Objects that kubectl cannot apply correctly (unknown kinds,"
                        + " encrypted values, fields from a newer Kubernetes version) are written to .partial files,"
                        + " which kubectl ignores. The exit status is then 3.")
final class SnapshotExtractCommand extends AbstractCommand {
    @Mixin
    SnapshotSourceOptions source = new SnapshotSourceOptions();

    @Option(
            names = {"-n", "--namespace"},
            required = true,
            paramLabel = "NAME",
            description = "The namespace to extract.")
    String namespace = "";

    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "DIR",
            description = "The output directory, which must not exist.")
    Path directory = Path.of("");

    @Option(
            names = "--all",
            description = "Also write finished Jobs and Pods, and objects that Kubernetes controllers would recreate.")
    boolean all;

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    private int written;
    private boolean hasNamespaceObject;
    private final List<String> partial = new ArrayList<>();
    private final Map<String, Map<String, Integer>> omitted = new TreeMap<>();
    private final List<String> consequences = new ArrayList<>();
    private final List<String> claims = new ArrayList<>();

    SnapshotExtractCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws InvalidSnapshotException, UsageException, IOException {
        try (var opened = source.open(terminal)) {
            var view = source.createView(opened);
            List<MvccKeyValue> keys = new ArrayList<>();
            view.forEachKey(key -> {
                if (belongsToNamespace(RegistryKey.of(key.keyAsString()))) {
                    keys.add(key);
                }
            });
            if (keys.isEmpty()) {
                throw new UsageException(
                        source.file + " has no objects in namespace " + namespace + " at revision " + view.revision());
            }
            if (Files.exists(directory)) {
                throw new UsageException(
                        directory + " already exists; choose another name, or move the existing directory");
            }
            Files.createDirectories(directory, OwnerOnly.DIRECTORY);
            TransientObjectFilter controllerOwned = new TransientObjectFilter();
            for (MvccKeyValue key : keys) {
                controllerOwned.registerPossibleOwner(StoredObject.of(decryption.decryptValueIfPossible(key)));
            }
            for (MvccKeyValue key : keys) {
                writeObjectFile(key, controllerOwned);
            }
        } catch (IOException failure) {
            throw SnapshotOutputFile.createWriteError(directory, failure);
        }
        terminal.printNote(CountFormatter.format(written, "object") + " written to " + directory
                + " for `kubectl apply -f " + directory + "`");
        if (!hasNamespaceObject) {
            terminal.printNote(
                    "the snapshot does not contain the Namespace object; if the namespace no longer exists, run"
                            + " `kubectl create namespace "
                            + namespace + "` first");
        }
        omitted.forEach((reason, kinds) -> terminal.printNote("omitted "
                + kinds.entrySet().stream()
                        .map(kind -> kind.getKey() + " (" + kind.getValue() + ")")
                        .collect(Collectors.joining(", "))
                + ": " + reason + "; pass --all to include them"));
        if (!claims.isEmpty()) {
            terminal.printNote(
                    "the following PersistentVolumeClaims can bind to their original volumes only if those volumes"
                            + " still exist and their claimRef has been cleared: "
                            + String.join(", ", claims));
        }
        consequences.forEach(terminal::printNote);
        partial.forEach(name -> terminal.printNote("the incomplete file " + name + " cannot be applied with kubectl"));
        return partial.isEmpty() ? ExitCode.DONE : ExitCode.STUCK;
    }

    private boolean belongsToNamespace(RegistryKey key) {
        return key.namespace().equals(namespace)
                || (key.resource().equals("namespaces") && key.name().equals(namespace));
    }

    private void writeObjectFile(MvccKeyValue key, TransientObjectFilter controllerOwned)
            throws IOException, UsageException {
        var object = RegistryKey.of(key.keyAsString());
        var value = decryption.decryptValueIfPossible(key);
        var stored = StoredObject.of(value);
        var reason = controllerOwned.findSkipReason(stored);
        if (!all && reason.isPresent()) {
            if (reason.get() == TransientObjectFilter.SkipReason.FINISHED
                    && object.resource().equals("jobs")) {
                consequences.add(object + " was omitted because the Job had already finished");
            }
            omitted.computeIfAbsent(reason.get().description(), any -> new TreeMap<>())
                    .merge(object.plural(), 1, Integer::sum);
            return;
        }
        var file = KubernetesObjectExtractor.extract(object, value);
        hasNamespaceObject |= object.resource().equals("namespaces");
        // kubectl applies the files of a directory in name order.
        var name = String.format(Locale.ROOT, "%02d-", file.stage().positionInRestoreOrder())
                + URLEncoder.encode(object.resource() + "." + object.name(), UTF_8)
                + (file.complete() ? ".yaml" : ".partial");
        var path = directory.resolve(name);
        SnapshotOutputFile.create(path);
        Files.writeString(path, file.yaml());
        if (file.complete()) {
            written++;
            file.notes().forEach(note -> consequences.add(object + ": " + note));
        } else {
            partial.add(path + " (" + String.join(", ", file.notes()) + ")");
        }
        if (object.resource().equals("persistentvolumeclaims")) {
            claims.add(object.name());
        }
    }
}
