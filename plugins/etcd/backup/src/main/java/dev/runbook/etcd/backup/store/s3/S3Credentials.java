package dev.runbook.etcd.backup.store.s3;

import dev.runbook.api.model.CommandText;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The source of credentials that the user has configured. If such a source fails, for example because a login has
 * expired, the SDK's default chain hides the reason and continues with another identity, such as the machine's role.
 *
 * @param description names the source in an error message
 * @param hint the next step if the source fails
 */
record S3Credentials(AwsCredentialsProvider source, String description, String hint)
        implements AwsCredentialsProvider, SdkAutoCloseable {
    private static final Set<String> SSO_SETTINGS = Set.of("sso_account_id", "sso_role_name");
    private static final Set<String> OTHER_SETTINGS =
            Set.of("aws_access_key_id", "role_arn", "credential_process", "login_session");

    /**
     * Selects a source in the order of the default chain. A profile in the URL comes first, like --profile in the AWS CLI.
     *
     * @param variables may provide an access key. The SDK itself reads only the variables of this process.
     */
    static AwsCredentialsProvider select(S3Location location, Map<String, String> variables)
            throws BackupStoreException {
        var key = variables.getOrDefault(SdkSystemSetting.AWS_ACCESS_KEY_ID.environmentVariable(), "");
        var secret = variables.getOrDefault(SdkSystemSetting.AWS_SECRET_ACCESS_KEY.environmentVariable(), "");
        if (location.profile().isEmpty() && !key.isBlank() && !secret.isBlank()) {
            var token = variables.getOrDefault(SdkSystemSetting.AWS_SESSION_TOKEN.environmentVariable(), "");
            return StaticCredentialsProvider.create(
                    token.isBlank()
                            ? AwsBasicCredentials.create(key, secret)
                            : AwsSessionCredentials.create(key, secret, token));
        }

        var name = location.profile().orElseGet(ProfileFileSystemSetting.AWS_PROFILE::getStringValueOrThrow);
        var found = findProfile(name);
        var settings = found.map(profile -> profile.properties().keySet()).orElse(Set.of());
        if (location.profile().isEmpty()) {
            if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)) {
                return DefaultCredentialsProvider.builder().build();
            }
            if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE) && isSet(SdkSystemSetting.AWS_ROLE_ARN)) {
                return new S3Credentials(
                        WebIdentityTokenFileCredentialsProvider.create(),
                        "the web identity token",
                        "check AWS_WEB_IDENTITY_TOKEN_FILE and the trust policy of the role in AWS_ROLE_ARN");
            }
        }
        if (found.isEmpty() && !name.isBlank() && !name.equals("default")) {
            throw BackupStoreException.forInvalidArgument(
                    "the AWS profile " + name + " does not exist",
                    "correct the name in " + (location.profile().isPresent() ? "the URL" : "AWS_PROFILE")
                            + "; `aws configure list-profiles` lists the profiles of this user");
        }
        boolean usesSso = !Collections.disjoint(settings, SSO_SETTINGS);
        if (!usesSso && Collections.disjoint(settings, OTHER_SETTINGS)) {
            return DefaultCredentialsProvider.builder().profileName(name).build();
        }
        var option = CommandText.formatCommandLine(List.of("--profile", name));
        return new S3Credentials(
                ProfileCredentialsProvider.create(name),
                "the AWS profile " + name,
                usesSso
                        ? "log in with `aws sso login " + option + "`, then try again"
                        : "check that `aws sts get-caller-identity " + option + "` works");
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return !setting.getStringValue().orElse("").isBlank();
    }

    static Optional<Profile> findProfile(String name) throws BackupStoreException {
        try {
            return ProfileFile.defaultProfileFile().profile(name);
        } catch (IllegalArgumentException e) {
            throw BackupStoreException.forInvalidArgument(
                    "cannot read the AWS profiles: " + e.getMessage(), "correct ~/.aws/config or ~/.aws/credentials");
        }
    }

    /** Returns the credentials, or throws an SDK exception whose cause is an {@link S3SetupException}. */
    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return source.resolveCredentials();
        } catch (RuntimeException e) {
            var message = "cannot get credentials from " + description + ": " + describeFailure(e);
            throw SdkClientException.create(
                    message, new S3SetupException(BackupStoreException.FailureKind.DENIED, message, hint));
        }
    }

    private static String describeFailure(RuntimeException failure) {
        if (failure instanceof UncheckedIOException) {
            // The message of the JSON parser can quote a token.
            return "the token file is missing or invalid";
        }
        return String.valueOf(failure instanceof SdkException error ? error.rawMessage() : failure.getMessage());
    }

    @Override
    public void close() {
        if (source instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }
}
