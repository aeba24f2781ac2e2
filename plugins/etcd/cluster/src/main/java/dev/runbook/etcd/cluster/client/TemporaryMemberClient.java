package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Queries a temporary member by running etcdctl on its host. A tunnel cannot be used, because the member has no network
 * and only the owner of its directory can reach its socket. Supports the queries that verify a restore.
 */
public record TemporaryMemberClient(RemoteShellNode node, EtcdConnectionConfig access) implements EtcdMemberClient {
    private static final ShellScript SCRIPT =
            ShellScript.of(TemporaryMemberClient.class, "temporary-member.sh").requiring(EtcdToolScript.SCRIPT);
    private static final JsonMapper JSON = new JsonMapper();

    /** Longer than the limit in {@code rb_query_temporary_member}, so that the host reports a timeout first. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The names of the values of AlarmType (etcd: api/etcdserverpb/rpc.proto). */
    private static final List<String> ALARMS = List.of("NONE", "NOSPACE", "CORRUPT");

    /** The limit for one page of keys, which is 32 MiB. */
    private static final int MAX_PAGE_BLOCKS = 8192;

    @Override
    public MemberStatusReport readStatus() throws MemberUnreachableException {
        return query(List.of("endpoint", "status"), output -> {
            var status = output.required(0).required("Status");
            var header = status.required("header");
            return new MemberStatusReport(
                    formatId(header.required("member_id")),
                    formatId(header.required("cluster_id")),
                    status.optional("leader").map(TemporaryMemberClient::formatId),
                    status.required("version").asString(),
                    header.required("revision").asLong(),
                    status.path("raftTerm").asLong(0),
                    status.path("raftAppliedIndex").asLong(0),
                    status.path("dbSize").asLong(0),
                    status.path("dbSizeInUse").asLong(0),
                    status.path("isLearner").asBoolean(false));
        });
    }

    @Override
    public List<MemberListEntry> listMembers() throws MemberUnreachableException {
        return query(
                List.of("member", "list"),
                output -> output.required("members")
                        .valueStream()
                        .map(member -> new MemberListEntry(
                                formatId(member.required("ID")),
                                member.path("name").asString(""),
                                toStrings(member.path("peerURLs")),
                                toStrings(member.path("clientURLs")),
                                member.path("isLearner").asBoolean(false)))
                        .toList());
    }

    @Override
    public HashKvResult computeHashAt(long revision) throws MemberUnreachableException {
        return query(List.of("endpoint", "hashkv", "--rev=" + revision), output -> {
            var result = output.required(0).required("HashKV");
            long hashed = revision > 0
                    ? revision
                    : result.required("header").required("revision").asLong();
            return new HashKvResult(
                    result.path("hash").asLong(0),
                    result.path("compact_revision").asLong(0),
                    result.path("hash_revision").asLong(hashed));
        });
    }

    @Override
    public List<String> listAlarms() throws MemberUnreachableException {
        return query(
                List.of("alarm", "list"),
                output -> output.path("alarms")
                        .valueStream()
                        .map(alarm -> formatAlarm(alarm.required("alarm").asInt()) + " "
                                + formatId(alarm.required("memberID")))
                        .toList());
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachableException {
        return query(
                List.of("get", "--consistency=s", "--rev=" + revision, "--from-key", "--keys-only", "--limit=1", ""),
                output -> output.path("count").asLong(0));
    }

    @Override
    public Optional<byte[]> readValue(String key) throws MemberUnreachableException {
        return query(
                List.of("get", "--consistency=s", "--", key),
                output -> output.path("kvs")
                        .optional(0)
                        .map(entry ->
                                Base64.getDecoder().decode(entry.path("value").asString(""))));
    }

    /** Drops the history up to a revision. Does nothing if the member has already dropped it. */
    public void compact(long revision) throws MemberUnreachableException {
        var result = call("rb_query_temporary_member", "simple", List.of("compaction", Long.toString(revision)));
        if (result.status() != 0 && !result.errors().contains("required revision has been compacted")) {
            throw new MemberUnreachableException(access.url() + ": " + result.describeFailure());
        }
    }

    /**
     * Returns the next keys in byte order, as KeyValue messages without values, or an empty list after the last key.
     *
     * @param limit the number of keys, at least 2. The member holds their values in memory.
     * @param after the last element of the previous page
     */
    public List<ProtobufView> readKeyPage(long revision, int limit, Optional<ProtobufView> after)
            throws MemberUnreachableException {
        var from =
                after.map(key -> MappedMemoryReader.decodeUtf8(key.getBytes(1))).orElse("");
        if (from.contains("\0") || from.contains("\uFFFD")) {
            throw new MemberUnreachableException(access.url() + ": etcdctl cannot continue a list after a binary key");
        }
        var result = call(
                "rb_save_answer_of_temporary_member",
                "protobuf",
                List.of(
                        "get",
                        "--consistency=s",
                        "--rev=" + revision,
                        "--from-key",
                        "--keys-only",
                        "--limit=" + limit,
                        "--",
                        from));
        if (result.status() != 0) {
            throw new MemberUnreachableException(access.url() + ": " + result.describeFailure());
        }
        try {
            // Unlike the output of a call, this transfer is compressed.
            var query = new HostQuery.FileBlocksQuery(access.host() + "/answer", 0, MAX_PAGE_BLOCKS);
            if (!(node.query(List.of(query), TIMEOUT).getFirst() instanceof HostQueryResult.BinaryContent content)) {
                throw new MemberUnreachableException(access.url() + ": cannot read the list of keys");
            }
            // The first key is the one that the previous page has ended with.
            var keys = new ProtobufView(MemorySegment.ofArray(content.toByteArray())).getMessages(2);
            return after.isPresent() ? keys.subList(1, keys.size()) : keys;
        } catch (NodeUnreachableException e) {
            throw new MemberUnreachableException(access.url() + ": " + e.getMessage());
        }
    }

    @Override
    public void probeWrite() throws MemberUnreachableException {
        throw createUnsupportedException("test a write");
    }

    @Override
    public List<String> listKeys(String prefix, int limit) throws MemberUnreachableException {
        throw createUnsupportedException("list the keys");
    }

    @Override
    public List<String> listApiServers() throws MemberUnreachableException {
        throw createUnsupportedException("list the API servers");
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        throw createUnsupportedException("list the keys");
    }

    @Override
    public void visitValues(String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException {
        throw createUnsupportedException("read the values");
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachableException {
        throw createUnsupportedException("count the objects");
    }

    @Override
    public String fetchMetrics() throws MemberUnreachableException {
        throw createUnsupportedException("read the metrics");
    }

    @Override
    public void close() {
        // Each query is a process of its own, so nothing stays open.
    }

    private ScriptResult call(String function, String format, List<String> arguments)
            throws MemberUnreachableException {
        var call = new ArrayList<>(List.of(
                access.host(),
                "--endpoints=" + access.url(),
                "--dial-timeout=10s",
                "--command-timeout=60s",
                "--write-out=" + format));
        call.addAll(arguments);
        try {
            return node.pollWithShellCall(SCRIPT.call(function, call), TIMEOUT);
        } catch (NodeUnreachableException e) {
            throw new MemberUnreachableException(access.url() + ": " + e.getMessage());
        }
    }

    private <T> T query(List<String> arguments, Function<JsonNode, T> parser) throws MemberUnreachableException {
        var result = call("rb_query_temporary_member", "json", arguments);
        if (result.status() != 0) {
            throw new MemberUnreachableException(access.url() + ": " + result.describeFailure());
        }
        try {
            return parser.apply(JSON.readTree(result.decodeOutput()));
        } catch (JacksonException | IllegalArgumentException e) {
            // The exception is not quoted, because its message may contain a value from etcd.
            throw new MemberUnreachableException(
                    access.url() + ": cannot parse the output of etcdctl " + arguments.getFirst());
        }
    }

    private MemberUnreachableException createUnsupportedException(String operation) {
        return new MemberUnreachableException(access.url() + ": cannot " + operation + " of a temporary member");
    }

    private static String formatId(JsonNode id) {
        return id.asBigInteger().toString(16);
    }

    private static String formatAlarm(int type) {
        return type >= 0 && type < ALARMS.size() ? ALARMS.get(type) : "UNKNOWN";
    }

    private static List<String> toStrings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }
}
