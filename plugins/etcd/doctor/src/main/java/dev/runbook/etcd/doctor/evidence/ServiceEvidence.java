package dev.runbook.etcd.doctor.evidence;

import dev.runbook.etcd.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The observations of whether the control plane does its job. */
public record ServiceEvidence(List<ServiceObservation> observations) {

    /** How long a process may need to become ready or to give up. An API server waits 20 s for etcd. */
    public static final Duration STARTUP_PERIOD = Duration.ofSeconds(30);

    public ServiceEvidence {
        observations = List.copyOf(observations);
    }

    public <O extends ServiceObservation> Stream<O> stream(Class<O> type) {
        return observations.stream().filter(type::isInstance).map(type::cast);
    }

    public <O extends ServiceObservation> boolean has(Class<O> type, Predicate<O> condition) {
        return stream(type).anyMatch(condition);
    }

    /** Returns the first symptom of a component, which is the most direct one. */
    public Optional<Symptom> findSymptom(String host, String component) {
        return stream(Symptom.class)
                .filter(symptom ->
                        symptom.host().equals(host) && symptom.component().equals(component))
                .findFirst();
    }

    /** Returns a copy in which the given observations come first. */
    public ServiceEvidence prepend(List<? extends ServiceObservation> others) {
        return new ServiceEvidence(
                Stream.concat(others.stream(), observations.stream()).toList());
    }

    /** Returns why the next seconds may change the diagnosis, or empty if the state is stable. */
    Optional<String> findReasonToWatch() {
        boolean hasFailure = has(Symptom.class, _ -> true) || has(ObservedLease.class, ObservedLease::hasExpired);
        var starting = streamStartingProcesses()
                .filter(process -> hasFailure || process.restarts() > 0)
                .map(it -> "%s on %s started %d s ago"
                        .formatted(it.component(), it.host(), it.age().toSeconds()));
        var late = stream(ObservedLease.class)
                .filter(ObservedLease::isInDoubt)
                .map(lease -> "a " + lease.component() + " is late in renewing its Lease");
        return Stream.concat(starting, late).findFirst();
    }

    /** Returns the processes that had just started in this evidence, and no longer exist in later evidence. */
    List<RunningProcess> findEarlyExits(ServiceEvidence later) {
        return streamStartingProcesses()
                .filter(process -> later.stream(RunningProcess.class)
                        .noneMatch(other -> other.host().equals(process.host())
                                && other.id().equals(process.id())))
                .toList();
    }

    private Stream<RunningProcess> streamStartingProcesses() {
        return stream(RunningProcess.class).filter(RunningProcess::isStarting);
    }
}
