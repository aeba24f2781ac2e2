package dev.runbook.engine.interpreter.model;

/** What a forecast has passed without knowing it. Each limit holds for the rest of the forecast. */
public final class ForecastLimits {
    private boolean hasEstimates;
    private boolean hasUnreadVariables;
    private boolean hasUnreadTasks;
    private boolean mayUseAnyHost;

    /** Returns whether a value may be different in the run, so that the forecast cannot predict a failure. */
    public boolean hasEstimates() {
        return hasEstimates;
    }

    /** Returns whether a task may have defined any variable. */
    public boolean hasUnreadVariables() {
        return hasUnreadVariables;
    }

    /** Returns whether there is a host, or a file of tasks, that only the run can name. */
    public boolean mayUseAnyHost() {
        return mayUseAnyHost;
    }

    /** Returns whether the playbook includes a task file whose name is known only during the run. */
    public boolean hasUnreadTasks() {
        return hasUnreadTasks;
    }

    public void noteUnreadTasks() {
        hasUnreadTasks = true;
        hasUnreadVariables = true;
    }

    public void noteEstimateIf(boolean condition) {
        hasEstimates |= condition;
    }

    public void noteEstimate() {
        hasEstimates = true;
    }

    public void noteUnreadVariables() {
        hasUnreadVariables = true;
    }

    public void noteUnknownHosts() {
        mayUseAnyHost = true;
    }
}
