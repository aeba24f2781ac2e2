package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import software.amazon.awssdk.profiles.Profile;

/** Selects the environment variables with which a service can use a bucket for as long as it runs. */
public final class S3Variables {
    private static final String KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final Pattern SETTING =
            Pattern.compile("AWS_(REGION|DEFAULT_REGION|ENDPOINT_URL|ENDPOINT_URL_S3|EC2_METADATA_DISABLED)");
    private static final Set<String> TEMPORARY_SETTINGS =
            Set.of("aws_session_token", "role_arn", "credential_process", "login_session", "sso_role_name");

    private S3Variables() {}

    /**
     * Returns the variables for the credentials that this process would use. They have no key if those are the credentials
     * of the machine's role.
     *
     * @throws BackupStoreException if the credentials expire, or depend on the user's files
     */
    public static Map<String, String> selectLasting(String url, Map<String, String> variables)
            throws BackupStoreException {
        var hint = "set " + KEY + " and " + SECRET + " to a key that does not expire, or give this machine a role";
        if (S3Location.parse(url).profile().isPresent()) {
            throw BackupStoreException.forInvalidArgument(
                    "the service cannot read your AWS profiles", "remove `profile` from the URL, and " + hint);
        }
        var selected = new TreeMap<>(variables);
        selected.keySet().removeIf(name -> !SETTING.matcher(name).matches());
        var profile = S3Credentials.findProfile(variables.getOrDefault("AWS_PROFILE", "default"))
                .map(Profile::properties)
                .orElse(Map.of());
        boolean hasKey = !variables.getOrDefault(KEY, "").isBlank();
        if (hasKey
                ? !variables.getOrDefault("AWS_SESSION_TOKEN", "").isBlank()
                : variables.containsKey("AWS_WEB_IDENTITY_TOKEN_FILE")
                        || !Collections.disjoint(profile.keySet(), TEMPORARY_SETTINGS)) {
            throw BackupStoreException.forInvalidArgument(
                    "your AWS credentials belong to a session, so they would stop working for the service", hint);
        }
        for (var name : List.of(KEY, SECRET)) {
            Optional.ofNullable(hasKey ? variables.get(name) : profile.get(name.toLowerCase(Locale.ROOT)))
                    .ifPresent(value -> selected.put(name, value));
        }
        Optional.ofNullable(profile.get("region")).ifPresent(region -> selected.putIfAbsent("AWS_REGION", region));
        return selected;
    }
}
