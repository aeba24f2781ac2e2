package dev.runbook.execute;

import dev.runbook.model.Failure;
import dev.runbook.node.Claim;
import dev.runbook.node.ClaimResult;
import dev.runbook.node.NodeJournal;
import dev.runbook.node.NodeRecord;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The run's lock on every host: all or none. */
final class Locks {
    private final NodeSet fleet;
    private final Claim claim;
    private final Predicate<Claim> ended;
    private final Map<String, RunOutcome.Leftover> unclaimed = new ConcurrentSkipListMap<>();
    private final Set<String> locked = new ConcurrentSkipListSet<>();

    Locks(NodeSet fleet, Claim claim) {
        this(fleet, claim, _ -> false);
    }

    /** @param ended whether a holder's run is known to have ended: its lock was left on a host that could not be reached then */
    Locks(NodeSet fleet, Claim claim, Predicate<Claim> ended) {
        this.fleet = fleet;
        this.claim = claim;
        this.ended = ended;
        if (claim.epoch() > 1) {
            // An earlier controller of the run may have left its locks behind.
            locked.addAll(fleet.nodes().keySet());
        }
    }

    /** Returns the hosts on which the run holds its lock, or may hold it because a host did not respond. */
    List<String> lockedHosts() {
        return fleet.nodes().keySet().stream().filter(locked::contains).toList();
    }

    /**
     * The result of claiming all hosts.
     *
     * @param refused hosts that another run has, or a newer controller of this one
     * @param away hosts that could not be claimed, because they do not answer or their disk is full: they are not fenced either
     */
    record Taken(List<RunOutcome.Leftover> refused, List<RunOutcome.Leftover> away) {
        Taken {
            refused = List.copyOf(refused);
            away = List.copyOf(away);
        }

        List<RunOutcome.Leftover> all() {
            return Stream.concat(refused.stream(), away.stream()).toList();
        }
    }

    Taken take() {
        return take(0, Optional.empty());
    }

    /**
     * Takes all of them; a new run releases the others when it does not get one.
     *
     * @param records that a node journal must have room for
     * @param text that each host is to keep
     */
    Taken take(int records, Optional<Claim.Kept> text) {
        var refused = new ArrayList<RunOutcome.Leftover>();
        var away = failures(host -> {
            var answer = claimOne(host, records, text);
            synchronized (refused) {
                answer.ifPresent(refused::add);
            }
            return Optional.empty();
        });
        away.forEach(left -> unclaimed.put(left.host(), left));
        var taken = new Taken(refused, away);
        if (!taken.all().isEmpty() && claim.epoch() == 1) {
            // A run that has not begun must not be resumed from a host. One that cannot be told keeps its lock, too.
            text.ifPresent(kept -> {
                var _ = keep(new Claim.Kept(kept.name(), ""));
            });
            release();
        }
        return taken;
    }

    /** Hosts that this controller must not act on, and why: they could not be claimed. */
    Map<String, RunOutcome.Leftover> unclaimed() {
        return Map.copyOf(unclaimed);
    }

    /** Claims these once more; returns those that are ours now. */
    Set<String> takeAgain(Collection<String> hosts) {
        var ours = new TreeSet<String>();
        NodeSet.onEach(hosts, host -> {
                    try {
                        return claimOne(host, 0, Optional.empty()).isEmpty();
                    } catch (NodeUnreachable e) {
                        // It is as it was, and so is the reason that is known.
                        return false;
                    }
                })
                .forEach((host, claimed) -> {
                    if (claimed) {
                        unclaimed.remove(host);
                        ours.add(host);
                    }
                });
        return ours;
    }

    private Optional<RunOutcome.Leftover> claimOne(String host, int records, Optional<Claim.Kept> text)
            throws NodeUnreachable {
        // The claim can take effect although its response is lost.
        locked.add(host);
        var answer = fleet.node(host).claim(claim, records, text);
        if (answer instanceof ClaimResult.HeldBy(var left) && ended.test(left)) {
            fleet.node(host).release(left);
            answer = fleet.node(host).claim(claim, records, text);
        }
        if (answer instanceof ClaimResult.HeldBy(var holder) && !holder.run().equals(claim.run())) {
            locked.remove(host);
        }
        return switch (answer) {
            case ClaimResult.Granted _ -> Optional.empty();
            case ClaimResult.HeldBy(var holder) ->
                Optional.of(reason(
                        host,
                        "run " + holder.run() + " of " + holder.owner() + " has it since " + holder.since()
                                + next(host, holder)));
        };
    }

    private String next(String host, Claim holder) throws NodeUnreachable {
        var fromNode = "--from-node " + host + " -i INVENTORY";
        if (holder.run().equals(claim.run())) {
            return "; if that controller is dead, repeat this command with " + fromNode;
        }
        boolean committed = Takeover.hasCommitRecord(fleet.node(host).readJournal(holder.run()));
        return "; wait for that run to end. If its controller is dead, run `runbook resume " + holder.run() + "`"
                + (committed ? "" : " or `runbook rollback " + holder.run() + "`")
                + " on that machine, or here with " + fromNode;
    }

    private static RunOutcome.Leftover reason(String host, String why) {
        return new RunOutcome.Leftover(host, "lock", "take the host's lock", Failure.of(why));
    }

    /** Leaves a text of the run on every host; says where that did not work. */
    List<RunOutcome.Leftover> keep(Claim.Kept text) {
        return failures(host -> {
            fleet.node(host).keep(claim, text.name(), text.text());
            return Optional.empty();
        });
    }

    /** The node journal of the run on each host that answers. */
    Map<String, NodeJournal> journals() {
        return journals(fleet.nodes().keySet());
    }

    Map<String, NodeJournal> journals(Collection<String> hosts) {
        var journals = new LinkedHashMap<String, NodeJournal>();
        NodeSet.onEach(hosts, host -> {
                    try {
                        return Optional.of(fleet.node(host).readJournal(claim.run()));
                    } catch (NodeUnreachable e) {
                        // The next call to it fails too, and that failure names it.
                        return Optional.<NodeJournal>empty();
                    }
                })
                .forEach((host, journal) -> journal.ifPresent(told -> journals.put(host, told)));
        return journals;
    }

    /** Hosts on which a controller has worked that is not in the journal here: the run must not be resumed from it. */
    List<RunOutcome.Leftover> newer(Map<String, NodeJournal> journals) {
        var reasons = new ArrayList<RunOutcome.Leftover>();
        journals.forEach((host, journal) -> journal.records().stream()
                .mapToLong(NodeRecord::epoch)
                .filter(epoch -> epoch >= claim.epoch())
                .max()
                .ifPresent(epoch -> reasons.add(reason(
                        host,
                        "another controller (epoch " + epoch + ") has continued run " + claim.run()
                                + " since, and its journal has the rest: give --from-node " + host))));
        return reasons;
    }

    private interface Work {
        Optional<RunOutcome.Leftover> on(String host) throws NodeUnreachable;
    }

    private List<RunOutcome.Leftover> failures(Work work) {
        var failures = new ArrayList<RunOutcome.Leftover>();
        NodeSet.onEach(fleet.nodes().keySet(), host -> {
                    try {
                        return work.on(host);
                    } catch (NodeUnreachable e) {
                        return Optional.of(reason(host, e.without(host) + "; " + e.next()));
                    }
                })
                .forEach((_, failure) -> failure.ifPresent(failures::add));
        return failures;
    }

    /**
     * Releases what a run that has ended left locked, because its controller was lost right then.
     *
     * @return hosts whose lock could not be read or released
     */
    List<RunOutcome.Leftover> free() {
        return failures(host -> {
            releaseAny(host);
            return Optional.empty();
        });
    }

    /** Whichever controller of the run has it. */
    private void releaseAny(String host) throws NodeUnreachable {
        var node = fleet.node(host);
        var left = node.readJournal(claim.run())
                .holder()
                .filter(holder -> holder.run().equals(claim.run()));
        if (left.isPresent()) {
            node.release(left.get());
        }
    }

    /** Releases this controller's locks. A host that does not respond stays in {@link #lockedHosts}. */
    void release() {
        NodeSet.onEach(fleet.nodes().keySet(), host -> {
                    try {
                        if (unclaimed.containsKey(host)) {
                            releaseAny(host);
                        } else {
                            fleet.node(host).release(claim);
                        }
                        return true;
                    } catch (NodeUnreachable e) {
                        return false;
                    }
                })
                .forEach((host, released) -> {
                    if (released) {
                        locked.remove(host);
                    }
                });
    }
}
