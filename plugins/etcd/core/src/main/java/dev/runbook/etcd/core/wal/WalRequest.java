package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * The request in a Raft entry (etcd: api/etcdserverpb/{raft_internal,rpc}.proto). An entry does not record whether its
 * request succeeded, or which revision it made.
 *
 * <p>Keys are strings with one ISO 8859-1 character for each byte, so that they sort as they do in etcd.
 */
public sealed interface WalRequest {
    record Put(String key, MemorySegment value, long lease, boolean keepsValue, boolean keepsLease, boolean readsOld)
            implements WalRequest {}

    record Delete(KeyRange keys, boolean readsOld) implements WalRequest {}

    /** A read within a transaction. The revision 0 stands for the current revision. */
    record Read(KeyRange keys, long revision) implements WalRequest {}

    record Transaction(List<Comparison> comparisons, List<WalRequest> success, List<WalRequest> failure)
            implements WalRequest {}

    record Compact(long revision) implements WalRequest {}

    record GrantLease(long id, long seconds) implements WalRequest {}

    record RevokeLease(long id) implements WalRequest {}

    record SetAlarm(Alarm alarm, boolean active) implements WalRequest {}

    /** A change of a user or a role, or of whether authentication is enabled. The body may contain a password. */
    record ChangeAccess(int field, ProtobufView body) implements WalRequest {}

    /** A request that changes no key but must be replayed, such as a login or a lease checkpoint. */
    record Administrative() implements WalRequest {}

    /** An entry that must not be replayed, because it is empty, uses the v2 API, or describes the old members. */
    record Ignored() implements WalRequest {}

    /** A range of keys. The exclusive end is empty for a single key, and a zero byte for a range without an end. */
    record KeyRange(String start, String end) {
        public boolean isSingleKey() {
            return end.isEmpty();
        }

        public boolean contains(String key) {
            return isSingleKey()
                    ? key.equals(start)
                    : key.compareTo(start) >= 0 && (end.equals("\0") || key.compareTo(end) < 0);
        }

        /** Returns the keys of a map that are in this range, in order. */
        public List<String> selectKeys(NavigableMap<String, ?> map) {
            var selected = new ArrayList<String>();
            for (var key = map.ceilingKey(start); key != null && contains(key); key = map.higherKey(key)) {
                selected.add(key);
            }
            return selected;
        }
    }

    /** A condition of a transaction. The operand is {@code value} for the target VALUE, and otherwise {@code number}. */
    record Comparison(KeyRange keys, Target target, Operator operator, long number, MemorySegment value) {
        /** The constants are in the order of their protobuf numbers. etcd accepts unknown numbers. */
        public enum Target {
            VERSION,
            CREATE_REVISION,
            MOD_REVISION,
            VALUE,
            LEASE,
            UNKNOWN
        }

        /** The constants are in the order of their protobuf numbers. etcd accepts unknown numbers. */
        public enum Operator {
            EQUAL,
            GREATER,
            LESS,
            NOT_EQUAL,
            UNKNOWN
        }
    }

    /** Returns this request or, for a transaction, the operations in all of its branches. */
    default List<WalRequest> listOperations() {
        if (!(this instanceof Transaction transaction)) {
            return List.of(this);
        }
        var operations = new ArrayList<WalRequest>();
        transaction.success().forEach(each -> operations.addAll(each.listOperations()));
        transaction.failure().forEach(each -> operations.addAll(each.listOperations()));
        return List.copyOf(operations);
    }

    /** Returns the puts that the request may perform. */
    default List<Put> listPuts() {
        return listOperations().stream()
                .filter(Put.class::isInstance)
                .map(Put.class::cast)
                .toList();
    }

    static String toKey(MemorySegment bytes) {
        return new String(MappedMemoryReader.copyToByteArray(bytes), StandardCharsets.ISO_8859_1);
    }

    /** Parses an InternalRaftRequest. Throws {@link CorruptPageException} if the message is malformed. */
    static WalRequest parse(MemorySegment payload) {
        for (var fields = new ProtobufView(payload).readFields(); fields.advanceToNextField(); ) {
            // Fields 1 and 100 identify the request. A bare v2 request continues with field 2, like a wrapped one.
            if (fields.fieldNumber() != 1 && fields.fieldNumber() != 100) {
                return parseRequest(fields.fieldNumber(), new ProtobufView(fields.bytes()));
            }
        }
        return new Ignored();
    }

    private static WalRequest parseRequest(int field, ProtobufView body) {
        return switch (field) {
            case 4 -> parsePut(body);
            case 5 -> new Delete(parseRange(body, 1, 2), body.getLong(3) != 0);
            case 6 -> parseTransaction(body);
            case 7 -> new Compact(body.getLong(1));
            case 8 -> new GrantLease(body.getLong(2), body.getLong(1));
            case 9 -> new RevokeLease(body.getLong(1));
            case 10 ->
                body.getLong(1) == 0
                        ? new Ignored()
                        : new SetAlarm(Alarm.of(new MemberId(body.getLong(2)), body.getLong(3)), body.getLong(1) == 1);
            case 1000, 1011, 1100, 1101, 1103, 1104, 1105, 1200, 1201, 1203, 1204 -> new ChangeAccess(field, body);
            // Fields from 1300 set the cluster version, the attributes of a member and the downgrade state.
            default -> field <= 3 || field >= 1300 ? new Ignored() : new Administrative();
        };
    }

    private static Put parsePut(ProtobufView put) {
        return new Put(
                toKey(put.getBytes(1)),
                put.getBytes(2),
                put.getLong(3),
                put.getLong(5) != 0,
                put.getLong(6) != 0,
                put.getLong(4) != 0);
    }

    static KeyRange parseRange(ProtobufView message, int startField, int endField) {
        return new KeyRange(toKey(message.getBytes(startField)), toKey(message.getBytes(endField)));
    }

    private static Transaction parseTransaction(ProtobufView transaction) {
        return new Transaction(
                transaction.getMessages(1).stream()
                        .map(WalRequest::parseComparison)
                        .toList(),
                transaction.getMessages(2).stream()
                        .map(WalRequest::parseOperation)
                        .toList(),
                transaction.getMessages(3).stream()
                        .map(WalRequest::parseOperation)
                        .toList());
    }

    private static Comparison parseComparison(ProtobufView comparison) {
        long target = comparison.getLong(2);
        return new Comparison(
                parseRange(comparison, 3, 64),
                selectConstant(Comparison.Target.values(), target),
                selectConstant(Comparison.Operator.values(), comparison.getLong(1)),
                comparison.getLong(4 + (int) target),
                comparison.getBytes(7));
    }

    private static <E> E selectConstant(E[] constants, long number) {
        return constants[number >= 0 && number < constants.length ? (int) number : constants.length - 1];
    }

    private static WalRequest parseOperation(ProtobufView operation) {
        var fields = operation.readFields();
        int field = fields.advanceToNextField() ? fields.fieldNumber() : 0;
        var body = new ProtobufView(fields.bytes());
        return switch (field) {
            case 1 -> new Read(parseRange(body, 1, 2), body.getLong(4));
            case 2 -> parsePut(body);
            case 3 -> new Delete(parseRange(body, 1, 2), body.getLong(3) != 0);
            case 4 -> parseTransaction(body);
            default -> new Ignored();
        };
    }
}
