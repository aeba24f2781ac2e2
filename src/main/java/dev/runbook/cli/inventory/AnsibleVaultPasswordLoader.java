package dev.runbook.cli.inventory;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultPasswordProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Obtains Ansible Vault passwords as Ansible does: from a prompt, password files or scripts that print them. */
public record AnsibleVaultPasswordLoader(ConnectionOptions options) implements AnsibleVaultPasswordProvider {
    private static final int SCRIPT_TIMEOUT_SECONDS = 60;

    @Override
    public List<SensitiveString> find(Optional<Path> configured) throws PasswordUnavailableException {
        var passwords = new ArrayList<SensitiveString>();
        if (options.askVaultPassword) {
            var console = options.environment()
                    .console()
                    .orElseThrow(() -> new PasswordUnavailableException(
                            "--ask-vault-pass requires a terminal; use --vault-password-file FILE instead"));
            options.promptForPassword("Vault password: ", console).ifPresent(passwords::add);
        }
        for (var file : options.vaultPasswordFiles) {
            passwords.addAll(read(options.environment().resolve(file)));
        }
        if (passwords.isEmpty()) {
            var defaultFile = options.environment()
                    .findPathVariable("ANSIBLE_VAULT_PASSWORD_FILE")
                    .or(() -> configured);
            if (defaultFile.isPresent()) {
                passwords.addAll(read(defaultFile.get()));
            }
        }
        return passwords;
    }

    private List<SensitiveString> read(Path file) throws PasswordUnavailableException {
        try (var in = Files.isExecutable(file)
                ? new ByteArrayInputStream(runPasswordScript(file))
                : Files.newInputStream(file)) {
            var bytes = TextFile.readBytes(in);
            // If Ansible has encrypted with this file, a byte order mark is a part of the password.
            return Stream.of(
                            TextFile.decode(new ByteArrayInputStream(bytes)), new String(bytes, StandardCharsets.UTF_8))
                    .map(String::strip)
                    .distinct()
                    .map(SensitiveString::new)
                    .toList();
        } catch (IOException e) {
            throw new PasswordUnavailableException(
                    TextFile.describe(e, file, file.toString()).summary());
        }
    }

    private byte[] runPasswordScript(Path script) throws IOException, PasswordUnavailableException {
        var process = options.environment()
                .forChildProcesses()
                .createProcessBuilder(script.toAbsolutePath().toString())
                .redirectInput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // Killing the password script on timeout also unblocks the read of its output.
        var _ = process.onExit()
                .orTimeout(SCRIPT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((_, timeout) -> {
                    if (timeout != null) {
                        process.destroyForcibly();
                    }
                });
        var output = process.getInputStream().readAllBytes();
        var status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new PasswordUnavailableException(script + " exited with status " + status);
        }
        return output;
    }
}
