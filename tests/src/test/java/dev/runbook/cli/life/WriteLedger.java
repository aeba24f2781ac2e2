package dev.runbook.cli.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client that writes numbered keys, and the record of the writes that the cluster has acknowledged. The client uses
 * curl and the checks use etcdctl, so neither depends on the code under test.
 */
final class WriteLedger {
    private static final String LOG = "/run/ledger.log";

    private static final String PREFIX = "/ledger/";
    private static final String OVERWRITTEN_KEY = PREFIX + "last";
    private static final String TEMPORARY_PREFIX = PREFIX + "temporary-";

    /**
     * A filter that replaces each text in angle brackets with its Base64 encoding. Starting {@code base64} for each key
     * and value would cost more than the writes.
     */
    private static final String ENCODE = """
        encode() {
            awk -F '[<>]' -v OFS= -v digits=ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/ '
                BEGIN { for (i = 1; i < 128; i++) code[sprintf("%c", i)] = i }
                function base64(text,  result, group, bits, i) {
                    for (; text != ""; text = substr(text, 4)) {
                        group = substr(text, 1, 3)
                        bits = 0
                        for (i = 1; i <= 3; i++) bits = bits * 256 + code[substr(group, i, 1)]
                        for (i = 0; i <= 3; i++)
                            result = result (i > length(group) ? "=" : substr(digits, int(bits / 64 ^ (3 - i)) % 64 + 1, 1))
                    }
                    return result
                }
                { for (field = 2; field <= NF; field += 2) $field = base64($field); print }'
        }
        """;

    private final TestClusterNode host;
    private final String prefix;

    /** The acknowledged writes that a restore has discarded on purpose. */
    private final Set<Long> discarded = new TreeSet<>();

    /**
     * Starts a client that writes to one of the {@code servers} until a write fails, and then to the next. The shell function
     * {@code request} prints the options of curl for a server and a number. One curl sends many requests, because its
     * start and its TLS handshake cost far more than a write.
     */
    private WriteLedger(TestClusterNode host, String prefix, String definitions) {
        this.host = host;
        this.prefix = prefix;
        host.exec("""
                cat >/run/ledger <<'END'
                %3$s
                %1$s
                n=0
                write_batch() {
                    first=$((n + 1)) n=$((n + $2))
                    for number in $(seq $first $n); do
                        [ "$number" = $first ] || echo next
                        request "$1" "$number"
                        printf '%%s\\n' silent fail no-buffer 'max-time 5'
                        printf '%%s\\n' "write-out \\"%%{stderr}\\\\nended %%{exitcode} $number\\\\n\\""
                    done | encode | curl --rate 3/s --fail-early -K - 2>&1 | {
                        cluster=
                        while read -r line; do
                            case $line in
                                'ended 0 '*) echo "${line##* } $cluster" >>%2$s ;;
                                ended*) exit 1 ;;
                                *'"cluster_id":"'*) cluster=${line#*'"cluster_id":"'}; cluster=${cluster%%%%'"'*} ;;
                            esac
                        done
                    }
                }
                while :; do
                    for server in $servers; do
                        size=1
                        while sleep 0.3; write_batch "$server" $size; do size=20; done
                    done
                done
                END
                : >%2$s
                systemd-run -q --unit ledger sh /run/ledger
                """.formatted(definitions, LOG, ENCODE)).requireSuccess("start the writer on " + host.name());
    }

    /**
     * Starts a client on the first host that writes to the first member that responds. Each write is a transaction that
     * also overwrites one key, creates a temporary key, and deletes the temporary key of the previous write.
     */
    static WriteLedger startOnMembers(List<TestClusterNode> hosts) {
        var addresses = hosts.stream().map(TestClusterNode::address).collect(Collectors.joining(" "));
        return new WriteLedger(
                hosts.getFirst(), PREFIX, """
                cd /etc/etcd/pki
                servers='%4$s'
                request() {
                    value='"value":"<value-'$2'.>"'
                    printf %%s 'data {"success":[' \\
                        '{"requestPut":{"key":"<%1$s'$2'>",'$value'}},' \\
                        '{"requestPut":{"key":"<%2$s>",'$value'}},' \\
                        '{"requestPut":{"key":"<%3$s'$2'>",'$value'}},' \\
                        '{"requestDeleteRange":{"key":"<%3$s'$(($2 - 1))'>"}}]}'
                    printf '%%s\\n' '' "url https://$1:2379/v3/kv/txn" \\
                        'cacert ca.crt' 'cert healthcheck-client.crt' 'key healthcheck-client.key'
                }
                """.formatted(PREFIX, OVERWRITTEN_KEY, TEMPORARY_PREFIX, addresses));
    }

    /** Starts a client on the first host that creates ConfigMaps through the first API server that responds. */
    static WriteLedger startOnApiServers(List<TestClusterNode> hosts) {
        var addresses = hosts.stream().map(TestClusterNode::address).collect(Collectors.joining(" "));
        var name = "ledger-" + hosts.getFirst().name() + "-";
        return new WriteLedger(
                hosts.getFirst(), "/registry/configmaps/default/" + name, """
                sed -n 's/^ *client-.*-data: //p' /etc/kubernetes/admin.conf | base64 -d >/run/ledger.pem
                servers='%s'
                request() {
                    printf '%%s\\n' "url https://$1:6443/api/v1/namespaces/default/configmaps" \\
                        insecure 'cert /run/ledger.pem' 'output /dev/null' \\
                        'json {"metadata":{"name":"%s'$2'"},"data":{"n":"value-'$2'."}}'
                }
                """.formatted(addresses, name));
    }

    /** Stops the client, which is necessary on a cluster that other tests use. */
    void stop() {
        host.exec("systemctl stop ledger").requireSuccess("stop the writer on " + host.name());
    }

    /** Waits until a write that began after this call has been acknowledged, and returns its number. */
    long awaitWrite() {
        // The next write in the log may already be in progress.
        int count = readAcknowledged().size() + 2;
        Poller.pollUntil(
                "an acknowledged write",
                Duration.ofMinutes(3),
                () -> readAcknowledged().size() >= count ? "" : "the writer on " + host.name() + " makes no progress");
        return readAcknowledged().last();
    }

    /** Returns the numbers of the acknowledged writes, except those that a restore has discarded. */
    NavigableSet<Long> readAcknowledged() {
        var numbers = new TreeSet<>(readClusterIds().keySet());
        numbers.removeAll(discarded);
        return numbers;
    }

    /** Returns the ID of the cluster that acknowledged each write. An API server does not reveal it. */
    private Map<Long, String> readClusterIds() {
        return host.exec("cat " + LOG)
                .requireSuccess("read the acknowledged writes")
                .lines()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(fields -> Long.valueOf(fields[0]), fields -> fields[fields.length - 1]));
    }

    /** Asserts that the cluster accepts writes, and that every member has each acknowledged write and no discarded one. */
    void assertMatches(TestCluster fleet, List<TestClusterNode> members) {
        awaitWrite();
        var acknowledged = readAcknowledged();
        var stored = ParallelTasks.mapInParallel(members, member -> readStored(fleet, member));
        for (int index = 0; index < members.size(); index++) {
            var numbers = stored.get(index);
            assertThat(acknowledged.stream().filter(number -> !numbers.contains(number)))
                    .as("acknowledged writes that %s lacks", members.get(index))
                    .isEmpty();
            assertThat(discarded.stream().filter(numbers::contains))
                    .as("discarded writes that %s has", members.get(index))
                    .isEmpty();
        }
    }

    /**
     * Asserts that a restore has discarded one uninterrupted sequence of writes, and no longer expects those writes.
     *
     * @param kept a write from before the restored point in time
     * @param firstLost a write from after that point
     * @param lastLost a write from just before the restore
     */
    void acceptRestore(TestCluster fleet, long kept, long firstLost, long lastLost) {
        long resumed = awaitWrite();
        var acknowledged = readAcknowledged();
        var missing = new TreeSet<>(acknowledged);
        missing.removeAll(readStored(fleet, fleet.nodes().getFirst()));
        assertThat(missing)
                .as("writes that the restore has discarded")
                .contains(firstLost, lastLost)
                .allMatch(number -> number > kept && number < resumed)
                .isEqualTo(acknowledged.subSet(missing.first(), true, missing.last(), true));
        var clusters = readClusterIds();
        assertThat(missing.stream().map(clusters::get))
                .as("IDs of the clusters that acknowledged the discarded writes")
                .doesNotContain(clusters.get(resumed));
        discarded.addAll(missing);
    }

    /** Returns the numbers of the writes that a member has, and asserts that each has its value. */
    Set<Long> readStored(TestCluster fleet, TestClusterNode member) {
        var response = fleet.runEtcdctl(member, "get", prefix, "--prefix", "-w", "json")
                .requireSuccess("read the keys of " + member.name());
        var revisions = new TreeMap<Long, Long>();
        var otherKeys = new TreeMap<String, String>();
        for (var entry : JsonMapper.shared().readTree(response).path("kvs")) {
            var key = decode(entry.path("key"));
            var value = decode(entry.path("value"));
            if (key.equals(OVERWRITTEN_KEY) || key.startsWith(TEMPORARY_PREFIX)) {
                otherKeys.put(key, value);
            } else {
                long number = Long.parseLong(key.substring(prefix.length()));
                assertThat(value).as("%s on %s", key, member).contains(formatValue(number));
                revisions.put(number, entry.path("mod_revision").asLong());
            }
        }
        if (prefix.equals(PREFIX)) {
            assertThat(otherKeys)
                    .as("the overwritten key and the temporary keys on %s", member)
                    .isEqualTo(replayOtherKeys(revisions));
        }
        return revisions.keySet();
    }

    /** Replays the writes in the order of their revisions, because a request that timed out may be applied late. */
    private static Map<String, String> replayOtherKeys(Map<Long, Long> revisions) {
        var keys = new TreeMap<String, String>();
        revisions.entrySet().stream().sorted(Map.Entry.comparingByValue()).forEachOrdered(write -> {
            long number = write.getKey();
            keys.put(OVERWRITTEN_KEY, formatValue(number));
            keys.put(TEMPORARY_PREFIX + number, formatValue(number));
            keys.remove(TEMPORARY_PREFIX + (number - 1));
        });
        return keys;
    }

    private static String formatValue(long number) {
        return "value-" + number + ".";
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asString("")), StandardCharsets.ISO_8859_1);
    }
}
