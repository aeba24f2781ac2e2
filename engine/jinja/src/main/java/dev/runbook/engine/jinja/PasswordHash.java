package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.api.model.EvaluationGuard;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.Crypt;

/** The filter {@code password_hash}, with the defaults of {@code ansible/utils/encrypt.py} in ansible-core 2.20. */
final class PasswordHash {
    private static final int MAX_SALT_LENGTH = 16;
    private static final long MIN_ROUNDS = 1000;

    /** The library cannot be interrupted, so its work must be bounded. */
    private static final long MAX_ROUNDS = 5_000_000;

    /** The limit of passlib. */
    private static final int MAX_PASSWORD_LENGTH = 4096;

    /** A hash omits this number of rounds, which is the default of crypt(3). */
    private static final long IMPLICIT_ROUNDS = 5000;

    private PasswordHash() {}

    static Object compute(Object password, Arguments arguments) {
        var type = Values.asString(arguments.take("hashtype", "sha512"));
        if (!type.matches("sha(256|512)(_crypt)?")) {
            throw unsupported("a password hash other than sha256 and sha512");
        }
        boolean isSha512 = type.startsWith("sha512");
        var salt = arguments.takeOptional("salt").filter(Values::isTrue).orElseGet(PasswordHash::drawSalt);
        long rounds = Values.asLong(arguments.takeKeyword("rounds").orElse(isSha512 ? 656_000L : 535_000L));
        if (rounds < MIN_ROUNDS || rounds > MAX_ROUNDS) {
            throw invalid("password_hash needs " + MIN_ROUNDS + " to " + MAX_ROUNDS + " rounds");
        }
        if (password instanceof JinjaValue.Secret || salt instanceof JinjaValue.Secret) {
            // A secret is computed again from its name, so the name must contain a random salt too.
            return SecretValues.applyFilter(
                    "password_hash", password, new Arguments(List.of(type, salt), Map.of("rounds", rounds)));
        }
        var saltText = Values.toText(salt);
        if (!saltText.matches("[A-Za-z0-9./]{1," + MAX_SALT_LENGTH + "}")) {
            throw invalid("a salt must have at most " + MAX_SALT_LENGTH + " letters, digits, dots and slashes");
        }
        var text = Values.asString(password);
        if (text.length() > MAX_PASSWORD_LENGTH || text.contains("\0")) {
            throw invalid("a password must have at most " + MAX_PASSWORD_LENGTH + " characters, and no null character");
        }
        var prefix = (isSha512 ? "$6$" : "$5$") + (rounds == IMPLICIT_ROUNDS ? "" : "rounds=" + rounds + "$");
        return EvaluationGuard.runWithoutCpuLimit(() -> Crypt.crypt(text.getBytes(UTF_8), prefix + saltText));
    }

    private static String drawSalt() {
        return Interpreter.getController("password_hash without a salt")
                .drawRandomSeed()
                .substring(0, MAX_SALT_LENGTH);
    }
}
