package dev.runbook.undelete;

import dev.runbook.etcd.objects.ControllerOwned;
import dev.runbook.etcd.objects.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The plan to bring back those belongings that the cluster lacks, and its execution. It deletes and replaces nothing, so it has no rollback: after
 * a failure it is repeated, and continues.
 */
public final class Undeletion {
    private static final String MANAGER = "runbook";

    /** What pods need, or must not start without. */
    private static final Pattern BEFORE_PODS = Pattern.compile(
            "ServiceAccount|Secret|ConfigMap|PersistentVolume(Claim)?|Service|LimitRange|Role(Binding)?|NetworkPolicy");

    private final Kubectl kubectl;
    private final Belongings belongings;
    private final List<ApiObject> missing = new ArrayList<>();
    private final List<ApiObject> present = new ArrayList<>();
    private final Set<String> missingTypes = new HashSet<>();
    private final Set<String> missingNamespaces = new HashSet<>();
    private final Map<String, Map<String, Integer>> omitted = new TreeMap<>();
    private final List<ApiObject> volumesToFree = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    private Undeletion(Kubectl kubectl, Belongings belongings) {
        this.kubectl = kubectl;
        this.belongings = belongings;
    }

    /**
     * Asks the cluster, and changes nothing.
     *
     * @param partly whether it may do without objects that cannot be read
     * @param all whether those come back too that controllers recreate, and finished ones
     */
    public static Undeletion plan(Belongings belongings, Kubectl kubectl, boolean partly, boolean all)
            throws UndeleteFailure {
        if (belongings.objects.isEmpty() || (!partly && !belongings.unreadable.isEmpty())) {
            throw new UndeleteFailure(
                    "these cannot be read whole: " + String.join(", ", belongings.unreadable),
                    "--encryption-config FILE decrypts what API servers encrypted; --skip-unreadable brings the others"
                            + " back");
        }
        var plan = new Undeletion(kubectl.pinned(), belongings);
        plan.compare(all ? List.copyOf(belongings.objects.keySet()) : plan.wanted());
        plan.describe();
        // An API server refuses what lacks its namespace, definition or account, in a dry run too: these have theirs
        // later.
        plan.kubectl.apply(
                plan.missing.stream()
                        .filter(object -> !plan.waitsForOthers(object))
                        .map(ApiObject::fresh)
                        .toList(),
                MANAGER,
                true);
        return plan;
    }

    private List<ApiObject> wanted() {
        var owned = new ControllerOwned();
        belongings.objects.keySet().forEach(object -> owned.add(new StoredObject.Json(object.fields())));
        var wanted = new ArrayList<ApiObject>();
        for (var object : belongings.objects.keySet()) {
            owned.reason(new StoredObject.Json(object.fields()))
                    .filter(_ -> !belongings.wanted.equals(Optional.of(object)))
                    .ifPresentOrElse(
                            why -> omitted.computeIfAbsent(why, _ -> new TreeMap<>())
                                    .merge(object.kind(), 1, Integer::sum),
                            () -> wanted.add(object));
        }
        return wanted;
    }

    private static List<List<ApiObject>> stages(List<ApiObject> objects) {
        return List.copyOf(objects.stream()
                .sorted(Comparator.comparing(ApiObject::toString))
                .collect(Collectors.groupingBy(
                        object -> object.hasOthers()
                                ? 0
                                : BEFORE_PODS.matcher(object.kind()).matches() ? 1 : 2,
                        TreeMap::new,
                        Collectors.toList()))
                .values());
    }

    private void compare(List<ApiObject> wanted) throws UndeleteFailure {
        for (var stage : stages(wanted)) {
            var live = kubectl.get(stage.stream()
                    .filter(object -> !missingTypes.contains(object.type()))
                    .toList());
            for (var object : stage) {
                var now = live.get(object.toString());
                if (now != null && now.isBeingDeleted()) {
                    throw new UndeleteFailure(
                            object + " is still being deleted",
                            "repeat this when it is gone; `kubectl describe` shows what it waits for");
                }
                (now == null || (now.isEmptyDefaultAccount() && !object.isEmptyDefaultAccount()) ? missing : present)
                        .add(object);
                if (now == null && object.isDefinition()) {
                    missingTypes.add(object.defined());
                } else if (now == null && object.hasOthers()) {
                    missingNamespaces.add(object.name());
                }
            }
        }
    }

    private boolean waitsForOthers(ApiObject object) {
        return object.type().matches("Pod|RoleBinding\\..*")
                || missingTypes.contains(object.type())
                || missingNamespaces.contains(object.namespace());
    }

    private void describe() throws UndeleteFailure {
        var snapshot = belongings.snapshot();
        lines.add("From " + snapshot.name() + " of " + snapshot.taken().truncatedTo(ChronoUnit.SECONDS) + " into "
                + kubectl.cluster() + ":");
        for (var object : missing) {
            var why = belongings.objects.getOrDefault(object, "");
            lines.add("  + " + object + (why.isEmpty() ? "" : "  (" + why + ")"));
            if (object.type().equals("PersistentVolumeClaim")
                    && !object.text("/spec/volumeName").isEmpty()) {
                lines.add("      its volume " + object.text("/spec/volumeName") + " " + volume(object));
            }
        }
        missing.stream()
                .filter(ApiObject::isBeingDeleted)
                .forEach(object -> lines.add(
                        "  ! " + object + " was being deleted at that time: an earlier backup may have more"));
        present.forEach(object -> lines.add("  = " + object + " is there, and stays as it is"));
        belongings.unreadable.forEach(object -> lines.add("  ! " + object + " cannot be read, and does not come back"));
        omitted.forEach((why, kinds) -> lines.add("Omitted without --all, " + why + ": "
                + kinds.entrySet().stream()
                        .map(kind -> kind.getValue() + " " + kind.getKey())
                        .collect(Collectors.joining(", "))));
    }

    private String volume(ApiObject claim) throws UndeleteFailure {
        var named = claim.bare();
        named.fields()
                .put("kind", "PersistentVolume")
                .putObject("metadata")
                .put("name", claim.text("/spec/volumeName"));
        var volume = kubectl.get(List.of(named)).get(named.toString());
        if (volume == null || volume.isBeingDeleted()) {
            return "is gone, and its data is in no backup of etcd: the claim waits for a volume of that name";
        }
        var holder = volume.text("/spec/claimRef/namespace") + "/" + volume.text("/spec/claimRef/name");
        if (!List.of("/", claim.namespace() + "/" + claim.name()).contains(holder)) {
            return "belongs to " + holder + " now: the claim waits";
        }
        if (!volume.text("/spec/claimRef/uid").isEmpty()) {
            if (!volume.text("/spec/persistentVolumeReclaimPolicy").equals("Retain")) {
                return "is being reclaimed: the claim waits";
            }
            volumesToFree.add(volume);
        }
        return "exists, and is bound to it again";
    }

    /** What comes back, and what does not. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** Names of those that come back. */
    public List<String> missing() {
        return missing.stream().map(ApiObject::toString).toList();
    }

    /**
     * Applies them stage by stage, each after its dry run, and waits until they work.
     *
     * @param patience for all of them together; zero for no wait
     * @return whether all are back and ready; the report says what is not
     */
    public boolean perform(Duration patience, Consumer<String> report) {
        try {
            for (var volume : volumesToFree) {
                kubectl.release(volume, volume.text("/spec/claimRef/uid"));
            }
            for (var stage : stages(missing)) {
                apply(stage, report);
            }
            linkOwners();
        } catch (UndeleteFailure e) {
            String.valueOf(e.getMessage()).lines().forEach(report);
            report.accept("Not all are back. What is back stays: remove the cause, and repeat this for the others.");
            return false;
        }
        var end = Instant.now().plus(patience);
        int waiting = 0;
        for (var object : patience.isZero() ? List.<ApiObject>of() : missing) {
            try {
                kubectl.await(object, Collections.max(List.of(Duration.ZERO, Duration.between(Instant.now(), end))));
            } catch (UndeleteFailure e) {
                waiting++;
                report.accept(object + " is not ready: " + e.getMessage());
            }
        }
        report.accept((missing.size() == 1 ? "The object is back" : "All " + missing.size() + " objects are back")
                + (waiting == 0 ? "." : ", " + waiting + " not ready yet: `kubectl describe` shows why."));
        return waiting == 0;
    }

    private void apply(List<ApiObject> planned, Consumer<String> report) throws UndeleteFailure {
        var made = kubectl.get(planned);
        made.values().removeIf(ApiObject::isEmptyDefaultAccount);
        made.keySet().forEach(object -> report.accept("made by others since the plan, and left as it is: " + object));
        var stage = planned.stream()
                .filter(object -> !made.containsKey(object.toString()))
                .toList();
        kubectl.apply(stage.stream().map(ApiObject::fresh).toList(), MANAGER, true);
        var others = new ArrayList<ApiObject>();
        for (var object : stage) {
            if (!object.type().equals("Service") || !appliedAtOldAddress(object, report)) {
                others.add(object.fresh());
            }
        }
        kubectl.apply(others, MANAGER, false);
        for (var object : stage) {
            if (object.isDefinition()) {
                kubectl.await(object, Duration.ofMinutes(1));
            }
            report.accept("back: " + object);
        }
    }

    /** Pods that run have it in their environment. */
    private boolean appliedAtOldAddress(ApiObject service, Consumer<String> report) {
        var same = service.fresh();
        same.fields().set("spec", service.fields().path("spec"));
        try {
            kubectl.apply(List.of(same), MANAGER, false);
            return true;
        } catch (UndeleteFailure e) {
            report.accept(service + " gets another address than before: " + e.getMessage());
            return false;
        }
    }

    /** Last, with the UIDs that owners have now: the garbage collector deletes what an unknown UID owns. */
    private void linkOwners() throws UndeleteFailure {
        var all = Stream.concat(missing.stream(), present.stream()).toList();
        var owned = all.stream()
                .filter(object ->
                        !object.fields().at("/metadata/ownerReferences").isEmpty())
                .toList();
        if (owned.isEmpty()) {
            return;
        }

        var live = kubectl.get(all);
        live.values().removeIf(ApiObject::isBeingDeleted);
        var uids = new HashMap<String, String>();
        all.forEach(object ->
                Optional.ofNullable(live.get(object.toString())).ifPresent(now -> uids.put(object.uid(), now.uid())));
        var links = new ArrayList<ApiObject>();
        for (var object : owned) {
            var now = live.get(object.toString());
            var link = object.bare();
            var owners = link.fields().withObjectProperty("metadata").putArray("ownerReferences");
            for (var owner : object.fields().at("/metadata/ownerReferences")) {
                var uid = uids.get(owner.path("uid").asString(""));
                if (uid != null && owner instanceof ObjectNode fields) {
                    owners.add(fields.deepCopy().put("uid", uid));
                }
            }
            // Also what an attempt before this one has made, and nothing of others.
            if (!owners.isEmpty()
                    && now != null
                    && now.fields()
                            .at("/metadata/managedFields")
                            .findValuesAsString("manager")
                            .contains(MANAGER)
                    && now.fields().at("/metadata/ownerReferences").isEmpty()) {
                links.add(link);
            }
        }
        // Under the same manager, an apply without the other fields would remove them.
        kubectl.apply(links, MANAGER + "-owners", false);
    }
}
