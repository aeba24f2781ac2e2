package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.ProtobufView;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WalRequest.Administrative;
import dev.runbook.etcd.core.wal.WalRequest.ChangeAccess;
import dev.runbook.etcd.core.wal.WalRequest.Compact;
import dev.runbook.etcd.core.wal.WalRequest.Delete;
import dev.runbook.etcd.core.wal.WalRequest.GrantLease;
import dev.runbook.etcd.core.wal.WalRequest.Ignored;
import dev.runbook.etcd.core.wal.WalRequest.KeyRange;
import dev.runbook.etcd.core.wal.WalRequest.Put;
import dev.runbook.etcd.core.wal.WalRequest.Read;
import dev.runbook.etcd.core.wal.WalRequest.RevokeLease;
import dev.runbook.etcd.core.wal.WalRequest.SetAlarm;
import dev.runbook.etcd.core.wal.WalRequest.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users and roles, which decide whether etcd denies a request that is already in its log (etcd: server/auth/store.go
 * and server/etcdserver/apply/auth.go). Follows etcd 3.4.44, 3.5.30 and 3.6.11. Earlier versions check less.
 */
final class AccessControl {
    private static final String ROOT = "root";

    /** A permission of a role. The type is a number of authpb.Permission.Type: 0 to read, 1 to write, 2 for both. */
    private record Permission(long type, KeyRange keys) {
        static Permission parse(ProtobufView message) {
            return new Permission(message.getLong(1), WalRequest.parseRange(message, 2, 3));
        }
    }

    private final Map<String, Set<String>> rolesByUser = new HashMap<>();
    private final Map<String, List<Permission>> permissionsByRole = new HashMap<>();
    private boolean enabled;

    /** Increases with each change. etcd denies a request whose token is from an earlier revision. */
    private long revision = 1;

    /** Creates the state of a new cluster. */
    AccessControl() {}

    AccessControl(KeyspaceView snapshot) throws InvalidSnapshotException {
        enabled = snapshot.findAuthFlagOffset().isPresent();
        var stored = snapshot.readBucket("auth").get("authRevision");
        revision =
                stored != null && stored.byteSize() == Long.BYTES ? MappedMemoryReader.readBigEndian64(stored, 0) : 1;
        snapshot.readBucket("authUsers")
                .forEach((name, user) -> rolesByUser.put(
                        name,
                        new ProtobufView(user)
                                .getMessages(3).stream()
                                        .map(role -> WalRequest.toKey(role.bytes()))
                                        .collect(Collectors.toCollection(HashSet::new))));
        snapshot.readBucket("authRoles")
                .forEach((name, role) -> permissionsByRole.put(
                        name,
                        new ProtobufView(role)
                                .getMessages(2).stream()
                                        .map(Permission::parse)
                                        .collect(Collectors.toCollection(ArrayList::new))));
    }

    long revision() {
        return revision;
    }

    /** Returns whether the user in a RequestHeader has the root role. */
    boolean isRoot(ProtobufView header) {
        return findRoles(header).contains(ROOT);
    }

    private Set<String> findRoles(ProtobufView header) {
        return rolesByUser.getOrDefault(WalRequest.toKey(header.getBytes(2)), Set.of());
    }

    /** Returns whether etcd permits a request, and applies a permitted change of the users and roles. */
    boolean apply(ProtobufView header, WalRequest request, LongFunction<Collection<String>> keysOfLease) {
        boolean permitted = isPermitted(header, request, keysOfLease);
        if (permitted && request instanceof ChangeAccess(var field, var body) && change(field, body)) {
            revision++;
        }
        return permitted;
    }

    boolean isPermitted(ProtobufView header, WalRequest request, LongFunction<Collection<String>> keysOfLease) {
        return !enabled
                || switch (request) {
                    case Put put ->
                        canWrite(header, new KeyRange(put.key(), ""), put.readsOld())
                                && isPermitted(header, new RevokeLease(put.lease()), keysOfLease);
                    case Delete(var keys, var readsOld) -> canWrite(header, keys, readsOld);
                    case Read read -> canAccess(header, read.keys(), 0);
                    case RevokeLease(var id) ->
                        isRoot(header)
                                || keysOfLease.apply(id).stream()
                                        .allMatch(key -> canWrite(header, new KeyRange(key, ""), false));
                    case Transaction(var comparisons, var success, var failure) ->
                        comparisons.stream().allMatch(comparison -> canAccess(header, comparison.keys(), 0))
                                && Stream.concat(success.stream(), failure.stream())
                                        .allMatch(each -> isPermitted(header, each, keysOfLease));
                    case ChangeAccess _ -> isRoot(header);
                    case Compact _, GrantLease _, SetAlarm _, Administrative _, Ignored _ -> true;
                };
    }

    private boolean canWrite(ProtobufView header, KeyRange keys, boolean readsOld) {
        return canAccess(header, keys, 1) && (!readsOld || canAccess(header, keys, 0));
    }

    private boolean canAccess(ProtobufView header, KeyRange wanted, int type) {
        return header.getLong(3) >= revision
                && (isRoot(header)
                        || isCovered(
                                wanted,
                                findRoles(header).stream()
                                        .flatMap(role -> permissionsByRole.getOrDefault(role, List.of()).stream())
                                        .filter(permission -> permission.type() == type || permission.type() == 2)
                                        .map(Permission::keys)));
    }

    /** Returns whether the granted ranges together leave no gap in the wanted range. */
    private static boolean isCovered(KeyRange wanted, Stream<KeyRange> granted) {
        var next = wanted.start();
        for (var range : granted.sorted(Comparator.comparing(KeyRange::start)).toList()) {
            if (range.contains(next)) {
                next = range.isSingleKey() ? next + "\0" : range.end();
                if (range.end().equals("\0") || !wanted.contains(next)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Applies the request in a field of InternalRaftRequest, and returns whether the revision increases. */
    private boolean change(int field, ProtobufView body) {
        var name = WalRequest.toKey(body.getBytes(1));
        var role = field == 1104 || field == 1105 ? WalRequest.toKey(body.getBytes(2)) : name;
        var roles = rolesByUser.get(name);
        var permissions = permissionsByRole.get(role);
        boolean isProtected = enabled && name.equals(ROOT) && role.equals(ROOT);
        return switch (field) {
            case 1000 -> { // auth enable
                enabled |= rolesByUser.getOrDefault(ROOT, Set.of()).contains(ROOT);
                yield false;
            }
            case 1011 -> { // auth disable
                boolean wasEnabled = enabled;
                enabled = false;
                yield wasEnabled;
            }
            case 1100 -> !name.isEmpty() && rolesByUser.putIfAbsent(name, new HashSet<>()) == null;
            case 1101 -> !isProtected && rolesByUser.remove(name) != null;
            case 1103 -> roles != null; // user passwd
            case 1104 -> roles != null && (permissions != null || role.equals(ROOT)) && roles.add(role);
            case 1105 -> !isProtected && roles != null && roles.remove(role);
            case 1200 -> !name.isEmpty() && permissionsByRole.putIfAbsent(name, new ArrayList<>()) == null;
            case 1201 -> !isProtected && deleteRole(name);
            case 1203 -> permissions != null && grant(permissions, Permission.parse(body.getMessage(2)));
            case 1204 ->
                permissions != null
                        && permissions.removeIf(each -> each.keys().equals(WalRequest.parseRange(body, 2, 3)));
            default -> false;
        };
    }

    private boolean deleteRole(String name) {
        boolean exists = permissionsByRole.remove(name) != null;
        rolesByUser.values().forEach(roles -> roles.removeIf(role -> exists && role.equals(name)));
        return exists;
    }

    /** Adds a permission for a valid range. etcd replaces only the first permission that starts at the same key. */
    private static boolean grant(List<Permission> permissions, Permission added) {
        var keys = added.keys();
        if (keys.start().isEmpty() || !keys.contains(keys.start())) {
            return false;
        }
        permissions.stream()
                .filter(each -> each.keys().start().equals(keys.start()))
                .findFirst()
                .filter(first -> first.keys().equals(keys))
                .ifPresentOrElse(
                        first -> permissions.set(permissions.indexOf(first), added), () -> permissions.add(added));
        return true;
    }
}
