package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.Values;
import java.util.Collection;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes secrets from the names under which a plan stores them. A name is a secret input, or a Jinja expression over
 * secret inputs and encrypted variables, such as {@code hostvars.db1.password | b64encode}.
 */
public record SecretResolver(Inventory inventory, Secrets inputs) {
    public static final String DECRYPTION_HINT =
            "pass the vault password with --vault-password-file FILE or --ask-vault-pass. For SOPS, check that"
                    + " sops is installed and can decrypt the file. For age, set SOPS_AGE_KEY_FILE";

    private static final Pattern STRING_OR_INPUT =
            Pattern.compile("'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|[.|] ?\\w+|(\\w++)(?!=)");

    /** Returns whether a secret is computed instead of being an input. */
    public static boolean isComputed(String name) {
        return !name.matches("\\w+");
    }

    /** Returns the secret inputs that are needed to compute a secret. */
    public static Stream<String> streamInputNames(String name) {
        return STRING_OR_INPUT
                .matcher(name)
                .results()
                .flatMap(match -> Stream.ofNullable(match.group(1)))
                .filter(word -> !word.matches(InventoryOrigin.ENCRYPTED_FILES + "|hostvars|True|False|None|\\d.*"));
    }

    /** Returns the inputs and the named secrets. Secrets that lack an input are left out without a problem. */
    public Secrets resolve(Collection<String> names, Consumer<Problem> problems) {
        var values = new HashMap<>(inputs.values());
        for (var name : names) {
            if (values.containsKey(name) || !streamInputNames(name).allMatch(values::containsKey)) {
                continue;
            }
            try {
                values.put(name, new SensitiveString(Values.toText(evaluate(name))));
            } catch (JinjaException e) {
                // Other messages may quote the plain value.
                problems.accept(
                        e.kind() == JinjaException.Kind.UNREADABLE
                                ? Problem.onCommandLine(
                                        "vault-password", "secret " + name + ": " + e.reason(), DECRYPTION_HINT)
                                : Problem.onCommandLine(
                                        "opaque-variable",
                                        "cannot compute secret " + name,
                                        "use the inventory and the secret inputs with which the plan was created"));
            }
        }
        return new Secrets(values);
    }

    private Object evaluate(String name) {
        var variables = HostVariables.revealingSecrets(inventory, InventoryHost.IMPLICIT_LOCALHOST);
        return JinjaTemplate.parseFile(YamlDocument.createStringScalar("secret", "{{ " + name + " }}"))
                .evaluate(variable -> Optional.ofNullable(inputs.values().get(variable))
                        .<Object>map(SensitiveString::reveal)
                        .orElseGet(() -> variables.lookUp(variable)));
    }
}
