package dev.runbook.etcd.operations.newsite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares host files with a snapshot that is newer than they are. The check of the encryption keys is a part of every
 * restore.
 *
 * @param backup the URL of the backup that has the host files
 */
record EarlierHostFilesCheck(String backup, ControlPlaneConfigTemplate files) {
    private static final String CA_CHANGED = "ca-changed";
    private static final String KEY_CHANGED = "service-account-key-changed";
    private static final String VERSION_CHANGED = "kubernetes-version-changed";
    static final Set<String> CODES = Set.of(CA_CHANGED, KEY_CHANGED, VERSION_CHANGED);

    private static final String CONFIG_MAPS = "/registry/configmaps/kube-system/";
    private static final Pattern MINOR_VERSION =
            Pattern.compile("(?:kube-apiserver[\\w-]*:|kubernetesVersion: )v1\\.(\\d{1,3})\\.");
    private static final Pattern PUBLIC_KEY = Pattern.compile("-----BEGIN PUBLIC KEY-----([^-]+)-----END");
    private static final Pattern TOKEN_HEADER = Pattern.compile("(eyJ[\\w-]+)\\.eyJ");
    private static final Pattern KEY_ID = Pattern.compile("\"kid\":\"([\\w-]+)\"");

    /**
     * What a snapshot shows about the files of its cluster. A value is empty if no readable object shows it.
     *
     * @param publishedCas the ConfigMap in which the controller manager publishes the cluster's CAs
     * @param versions the kubeadm configuration and the mirror pods of the API servers
     * @param newestToken the newest Secret with a service account token
     */
    record Evidence(String publishedCas, String versions, String newestToken) {}

    Evidence readEvidence(KeyspaceView snapshot) throws InvalidSnapshotException {
        Function<MvccKeyValue, String> reader = createReader();
        var versions = new StringBuilder(snapshot.findKey((CONFIG_MAPS + "kubeadm-config").getBytes(ISO_8859_1))
                .map(reader)
                .orElse(""));
        snapshot.forEachKeyIn("/registry/pods/kube-system/"::equals, key -> {
            if (key.keyAsString().contains("/kube-apiserver-")) {
                versions.append(reader.apply(key));
            }
        });
        var tokens = new TreeMap<Long, String>();
        snapshot.forEachKeyIn(directory -> directory.startsWith("/registry/secrets/"), key -> {
            var secret = reader.apply(key);
            if (secret.contains("kubernetes.io/service-account.uid")) {
                tokens.put(key.createRevision(), secret);
            }
        });
        return new Evidence(
                snapshot.findKey((CONFIG_MAPS + "kube-root-ca.crt").getBytes(ISO_8859_1))
                        .map(reader)
                        .orElse(""),
                versions.toString(),
                tokens.isEmpty() ? "" : tokens.lastEntry().getValue());
    }

    List<Problem> check(Evidence snapshot) throws MemberConfigException {
        var problems = new ArrayList<Problem>();
        var ca = files.parseCertificate("ca.crt").getPublicKey();
        var published = PemCertificates.parseValid(snapshot.publishedCas()).certificates();
        if (!published.isEmpty()
                && published.stream().noneMatch(each -> each.getPublicKey().equals(ca))) {
            problems.add(refuse(CA_CHANGED, "the CA", "The workers would not trust the new API servers"));
        }
        var signer = findAll(TOKEN_HEADER, snapshot.newestToken())
                .filter(header -> header.length() % 4 != 1)
                .flatMap(header ->
                        findAll(KEY_ID, new String(Base64.getUrlDecoder().decode(header), ISO_8859_1)))
                .findFirst();
        var known = listKeyIds();
        if (signer.isPresent() && !known.isEmpty() && !known.contains(signer.get())) {
            problems.add(refuse(
                    KEY_CHANGED, "the service account key", "The API servers would reject the tokens of the new key"));
        }
        int stored = findHighestMinorVersion(files.getFileText(KubeadmFiles.API_SERVER));
        int current = findHighestMinorVersion(snapshot.versions());
        if (stored > 0 && current > stored) {
            problems.add(refuse(
                    VERSION_CHANGED,
                    "the Kubernetes version",
                    "API servers of version 1." + stored + " would drop the fields that 1." + current + " has added"));
        }
        problems.add(Problem.onCommandLine(
                        "earlier-host-files",
                        "the certificates, keys and manifests come from " + backup + ", and are older than the data",
                        "after the run, repeat any later change of those files")
                .asNote());
        return problems;
    }

    private Problem refuse(String code, String subject, String effect) {
        return Problem.onCommandLine(
                code,
                subject + " has changed since " + backup + ", which is the last backup with host files. " + effect,
                "to restore that backup, and lose all later writes, run "
                        + SuggestedCommand.repeatWith("backup=" + backup, "until=")
                                .inBackticks()
                        + ". To keep those writes, and repair the hosts afterwards, run "
                        + SuggestedCommand.repeatWith("allow=" + code).inBackticks());
    }

    /** Kubernetes names a key after the SHA-256 of its DER encoding. */
    private List<String> listKeyIds() {
        return findAll(PUBLIC_KEY, files.getFileText(KubeadmFiles.PKI + "/sa.pub"))
                .map(text -> Hashing.sha256().hashBytes(Base64.getMimeDecoder().decode(text)))
                .map(hash -> Base64.getUrlEncoder().withoutPadding().encodeToString(hash.asBytes()))
                .toList();
    }

    /** Returns a function that decrypts a value. Protobuf stores strings as they are, so a search needs no decoding. */
    private Function<MvccKeyValue, String> createReader() {
        Optional<EncryptionConfiguration> keys = files.findEncryptionConfig()
                .flatMap(file -> file.text())
                .filter(text -> EncryptionConfiguration.findStartupProblem(text.reveal())
                        .isEmpty())
                .map(text -> EncryptionConfiguration.parse(text.reveal()));
        return key -> {
            try {
                byte[] value = key.valueBytes();
                return new String(
                        keys.isEmpty()
                                ? value
                                : keys.get().decrypt(key.keyAsString().getBytes(ISO_8859_1), value),
                        ISO_8859_1);
            } catch (EncryptionConfiguration.DecryptionException _) {
                // Skip the value. The pre-flight checks report a missing key, and KMS keys are not available here.
                return "";
            }
        };
    }

    private static int findHighestMinorVersion(String text) {
        return findAll(MINOR_VERSION, text).mapToInt(Integer::parseInt).max().orElse(0);
    }

    private static Stream<String> findAll(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }
}
