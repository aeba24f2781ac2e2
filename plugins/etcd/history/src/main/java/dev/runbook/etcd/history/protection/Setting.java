package dev.runbook.etcd.history.protection;

import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The keys of the mapping {@value ProtectionSettings#VARIABLE}. */
public enum Setting {
    STORE(Kind.STORE, ""),
    /** The first recipient is the recovery key. */
    ENCRYPT_TO(Kind.RECIPIENTS, ""),
    SIGN_WITH(Kind.PATH, ""),
    SIGNED_BY(Kind.PUBLIC_KEY, ""),
    /** The service's own age key, with which it verifies and drills. */
    IDENTITY(Kind.PATH, ""),
    /** The directory with the files {@code environment} and {@code ssh_config}. */
    CREDENTIALS(Kind.PATH, ""),
    SERVICE_KEY(Kind.BOOLEAN, "true"),
    BACKUP_INTERVAL(Kind.DURATION, "6h"),
    DRILL_INTERVAL(Kind.DURATION, "1d"),
    MAX_LOSS(Kind.DURATION, "5m"),
    KEEP_DAILY(Kind.COUNT, "7"),
    KEEP_WEEKLY(Kind.COUNT, "4"),
    KEEP_LOG(Kind.DURATION, "7d"),
    INCLUDE(Kind.PATHS, ""),
    STORED_ELSEWHERE(Kind.PATHS, ""),
    METRICS(Kind.PATH, ""),
    HEARTBEAT(Kind.URL, ""),
    ALLOW(Kind.CODES, "");

    /** A shorter interval or loss could not be met, because an idle cluster gets one piece of the log in a minute. */
    private static final Duration MIN_DURATION = Duration.ofMinutes(2);

    private enum Kind {
        STORE("a URL such as s3://bucket/prod or an absolute path, whose last directory is the name of the cluster"),
        RECIPIENTS("a list of age public keys (age1...)"),
        PATH("an absolute path"),
        PATHS("a list of absolute paths"),
        PUBLIC_KEY("an SSH public key"),
        BOOLEAN("true or false"),
        DURATION("a duration of at least 2m, such as 6h"),
        COUNT("a number from 1 to 9999"),
        URL("an HTTP or HTTPS URL"),
        CODES("a list of problem codes");

        private final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    private final Kind kind;
    private final String defaultValue;

    Setting(Kind kind, String defaultValue) {
        this.kind = kind;
        this.defaultValue = defaultValue;
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<String> listDefault() {
        return defaultValue.isEmpty() ? List.of() : List.of(defaultValue);
    }

    boolean isList() {
        return kind == Kind.RECIPIENTS || kind == Kind.PATHS || kind == Kind.CODES;
    }

    String describeValue() {
        return kind.description;
    }

    boolean accepts(String text) {
        try {
            return !text.matches("(?s).*(\\p{Cntrl}|\\{[{%]).*") && hasValidForm(text);
        } catch (IllegalArgumentException | BackupCryptoException _) {
            return false;
        }
    }

    private boolean hasValidForm(String text) throws BackupCryptoException {
        return switch (kind) {
            case STORE -> {
                BackupName.validateStoreUrl(text);
                yield !BackupLocation.hasSelector(text);
            }
            case RECIPIENTS -> {
                var _ = AgeRecipients.of(List.of(text));
                yield true;
            }
            case PUBLIC_KEY -> {
                var _ = AllowedSigners.of(text, key());
                yield true;
            }
            // A list is passed on as an input, in which a comma separates the items.
            case PATH, PATHS -> text.startsWith("/") && !text.contains(",");
            case BOOLEAN -> text.matches("true|false");
            case DURATION ->
                Durations.parse(text)
                        .filter(time -> time.compareTo(MIN_DURATION) >= 0)
                        .isPresent();
            case COUNT -> text.matches("[1-9]\\d{0,3}");
            case URL -> text.matches("https?://.+") && URI.create(text).getHost() != null;
            case CODES -> text.matches("[a-z][a-z-]*");
        };
    }
}
