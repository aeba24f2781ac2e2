package dev.runbook.cli.snapshot;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.ObjectYamlRenderer;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description =
                "Prints an object from a snapshot as YAML. Secret values are hidden unless you pass --show-secrets.")
final class SnapshotGetCommand extends AbstractCommand {
    @Mixin
    SnapshotSourceOptions source = new SnapshotSourceOptions();

    @Parameters(
            index = "1",
            paramLabel = "OBJECT",
            description =
                    "The object, as KIND/NAMESPACE/NAME, as KIND/NAME if it is cluster-scoped, or as an etcd key.")
    String object = "";

    @Option(names = "--show-secrets", description = "Show the values of Secrets.")
    boolean showSecrets;

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    SnapshotGetCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws InvalidSnapshotException, UsageException, IOException {
        var reference = ObjectPathArgument.parse(object)
                .orElseThrow(() -> new UsageException(
                        object + " is not a valid object reference; use KIND/NAMESPACE/NAME or KIND/NAME"));
        try (var opened = source.open(terminal)) {
            var view = source.createView(opened);
            var found = reference.findMatchingKeys(view);
            if (found.isEmpty()) {
                throw new UsageException(object + " not found in " + source.file + " at revision " + view.revision()
                        + "; run `runbook snapshot ls " + source.file + "` to list the objects");
            }
            if (found.size() > 1) {
                throw new UsageException(object + " matches several objects: "
                        + found.stream().map(MvccKeyValue::keyAsString).collect(Collectors.joining(", "))
                        + "; specify one of these keys");
            }
            var value = decryption.decryptValue(found.getFirst());
            terminal.printDocument(renderYaml(found.getFirst(), value).stripTrailing() + "\n");
            if (StoredObject.of(value) instanceof StoredObject.EncryptedValue encrypted) {
                terminal.printNote(
                        encrypted.provider().equals("kms")
                                ? "the value is encrypted, and only the KMS plugin of the cluster can decrypt it"
                                : "the value is encrypted; pass --encryption-config FILE to decrypt it");
            }
        }
        return ExitCode.DONE;
    }

    private String renderYaml(MvccKeyValue key, byte[] value) throws UsageException {
        try {
            return ObjectYamlRenderer.toYaml(
                    RegistryKey.of(key.keyAsString()),
                    StoredObject.of(value),
                    value,
                    showSecrets
                            ? ObjectYamlRenderer.SecretVisibility.SHOWN
                            : ObjectYamlRenderer.SecretVisibility.HIDDEN);
        } catch (IOException damaged) {
            throw new UsageException(
                    source.file + ": the value of " + key.keyAsString() + " is damaged: " + damaged.getMessage());
        }
    }
}
