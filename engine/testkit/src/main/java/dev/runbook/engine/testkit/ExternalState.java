package dev.runbook.engine.testkit;

import java.util.Map;

/** The state that a step changes outside its test directory, such as the state of a running server. */
public interface ExternalState {
    /** Puts the real system into its initial state. The contract calls this method before each scenario. */
    void reset() throws Exception;

    /**
     * Reads the state of the real system, without using the code under test. The keys and values must be those that the
     * plugin keeps in {@link dev.runbook.api.action.SimulatedHost#state()}, because the simulated host starts from this
     * state and its result is compared with it.
     */
    Map<String, String> read() throws Exception;
}
