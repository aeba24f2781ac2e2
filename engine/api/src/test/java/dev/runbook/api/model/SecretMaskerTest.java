package dev.runbook.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SecretMaskerTest {
    /** Returns texts in which SECRET stands for a secret, and a pilcrow for a line break. */
    static Stream<String> textsWithSecrets() {
        return """
            API_TOKEN=SECRET
            export AUTH_TOKEN="SECRET"
            PGPASSWORD=SECRET
            api_key: SECRET
            aws_secret_access_key = SECRET
            secret_id: 'SECRET'
            {"apiKey":"SECRET","user":"root"}
            {"msg":"body {\\"password\\":\\"SECRET\\"}"}
            {user: root, password: SECRET, port: 1}
            when: inputs.password == "SECRET"
            db.example.com:5432:app:root:SECRET
            https://me@example.com:SECRET@example.com
            Authorization: Bearer SECRET
            > Proxy-Authorization: Basic SECRET
            curl -H 'X-Api-Key: SECRET' -u root:SECRET https://example.com/?access_token=SECRET&page=2
            proxy_set_header Authorization "Bearer SECRET";
            Environment="DB_PASSWORD=SECRET" "DB_USER=root"
            login failed with password: SECRET
            etcdctl --user=root:SECRET --password SECRET get /
            args: ["--token", "SECRET", "--v=2"]
            - --token¶- SECRET¶- --v=2
            --token=SECRET --v=2
            postgres://app:SECRET@db:5432/app,redis://:SECRET@cache
            app:SECRET@tcp(db:3306)/app
            requirepass SECRET
            machine example.com login root password SECRET
            //registry.example.com/:_authToken=SECRET
            <server><password>SECRET</password></server>
            <add key="ApiToken" value="SECRET"/><add key="Level" value="debug"/>
            define('DB_PASSWORD', 'SECRET');
            -----BEGIN OPENSSH PRIVATE KEY-----¶SECRET¶SECRET¶-----END OPENSSH PRIVATE KEY-----¶shown
            tls:¶  key: |¶    -----BEGIN EC PRIVATE KEY-----¶    SECRET
            password: |-¶  SECRET¶¶  SECRET¶user: root
            - token: >¶    SECRET¶  user: root
            password:¶  SECRET¶user: root
            password: "SECRET¶  SECRET"¶user: root
            api_keys:¶- SECRET¶- SECRET¶users:¶- root
            tokens:¶  github: SECRET¶level: debug
            - name: LEVEL¶  value: debug¶- name: API_TOKEN¶  value: SECRET¶- value: shown¶  name: OTHER
            - value: SECRET¶  name: DB_PASSWORD
            - name: DB_PASSWORD¶  value: |¶    SECRET
            [{"name": "API_TOKEN", "value": "SECRET"}, {"value": "debug", "name": "LEVEL"}]
            users:¶- user:¶    client-key-data: SECRET
            keys:¶- name: key1¶  secret: SECRET
            """.lines().map(text -> text.replace('¶', '\n'));
    }

    @ParameterizedTest
    @MethodSource("textsWithSecrets")
    void masksOnlyTheSecret(String text) {
        var expected = text.replace("SECRET", SecretMasker.MASK);

        for (var secret : new String[] {"swordfish", "Zf3D0LXCM3EIMbgJpUNn+kRt/OfO==", "p@ss,w0rd!#x"}) {
            assertThat(SecretMasker.maskSecrets(text.replace("SECRET", secret))).isEqualTo(expected);
        }
        assertThat(SecretMasker.maskSecrets(expected)).isEqualTo(expected);
    }

    static Stream<String> secretsWithoutNames() {
        return Stream.of(
                "abcdef.0123456789abcdef",
                "eyJhbGciOiJub25lIn0.eyJzdWIiOiJ0ZXN0In0.c2lnbmF0dXJl",
                "ghp_" + "x".repeat(36),
                "AGE-SECRET-KEY-1" + "Q".repeat(58),
                "$6$saltsalt$" + "x".repeat(86));
    }

    @ParameterizedTest
    @MethodSource("secretsWithoutNames")
    void recognizesSecretByItsFormat(String secret) {
        assertThat(SecretMasker.maskSecrets("rejected " + secret + " twice")).isEqualTo("rejected ******** twice");
    }

    /** Returns messages of etcd, the API server, the kubelet and sudo, and lines of their configuration files. */
    static Stream<String> ordinaryTexts() {
        return """
            "Unable to authenticate the request" err="[invalid bearer token, service account token has expired]"
            Unable to authenticate the request due to an error: invalid bearer token
            rpc error: code = Unauthenticated desc = etcdserver: invalid auth token
            auth: authentication failed, invalid user ID or password
            {"level":"warn","msg":"simple token is not cryptographically signed"}
            {"msg":"starting an etcd server","initial-cluster-token":"etcd-cluster","key":"/registry/secrets/a/b"}
            MountVolume.SetUp failed for volume "certs" : secret "webhook-certs" not found
            failed to fetch token: Post "https://10.0.0.1:6443/api/v1/namespaces/a/serviceaccounts/b/token": EOF
            failed to sync secret cache: timed out waiting for the condition
            Failed to watch *v1.Secret: failed to list *v1.Secret: secrets "a" is forbidden
            Couldn't get secret kube-system/coredns-token-sxq67: failed to sync secret cache
            "Unable to retrieve pull secret" pod="kube-system/a" secret="kube-system/registry"
            open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory
            the server has asked for the client to provide credentials: Unauthorized
            basic authentication is deprecated, and the bearer token is missing
            the flag --token is required
            sudo: a password is required
            token expired
            - --token-auth-file=/etc/kubernetes/tokens.csv
            - --authorization-mode=Node,RBAC
            - --enable-bootstrap-token-auth=true
            - --kubelet-client-key=/etc/kubernetes/pki/apiserver-kubelet-client.key
            - --initial-cluster=a=https://10.0.0.1:2380,b=https://[::1]:2380
            ETCD_INITIAL_CLUSTER_TOKEN=etcd-cluster
            ETCD_AUTH_TOKEN=simple
            PASSWORD=${OTHER}
            PasswordAuthentication no
            automountServiceAccountToken: false
            authorization:¶  mode: Webhook¶  webhook:¶    cacheAuthorizedTTL: 0s
            secret:¶  secretName: certs¶  items:¶  - key: tls.crt¶    path: crt
            - name: DB_PASSWORD¶  valueFrom:¶    secretKeyRef: {name: db, key: password}
            - key: node-role.kubernetes.io/control-plane¶  value: shown
            ssh://git@example.com:22/a/b@v1
            """.lines().map(text -> text.replace('¶', '\n'));
    }

    @ParameterizedTest
    @MethodSource("ordinaryTexts")
    void keepsOrdinaryText(String text) {
        assertThat(SecretMasker.maskSecrets(text)).isEqualTo(text);
    }

    /** A diff relies on this property, because it prints the masked line that has the number of the changed line. */
    @Property
    void keepsEveryLineBreak(@ForAll("fragments") String text) {
        assertThat(SecretMasker.maskSecrets(text).replaceAll("[^\r\n]+", "x"))
                .isEqualTo(text.replaceAll("[^\r\n]+", "x"));
    }

    @Provide
    Arbitrary<String> fragments() {
        return Arbitraries.of(("password|token|name|value|data|kind: Secret|Bearer |--|- |:|: |=| |  |\n|\r\n|\"|'|\\"
                                + "|[|]|{|}|>|<|#|x1|/|@|://")
                        .split("\\|"))
                .list()
                .ofMaxSize(20)
                .map(parts -> String.join("", parts));
    }
}
