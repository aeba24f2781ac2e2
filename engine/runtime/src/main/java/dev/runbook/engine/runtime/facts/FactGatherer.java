package dev.runbook.engine.runtime.facts;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.engine.transport.Node;

/** Gathers one plugin's facts from a set of hosts. An instance is used once. */
public interface FactGatherer {
    /** Queries one host without changing it. Called concurrently, on each host's thread, but not for the controller. */
    void gatherFromHost(Node node, LoginFacts login) throws NodeUnreachableException;

    /** Returns the advice for a host that accepted the login but did not answer the queries. */
    default String adviseOnHangingHost() {
        return "check the host for a hung disk or network file system, then plan again";
    }

    /** Returns the plugin's facts about the reachable hosts. Called after every host has responded or failed. */
    PluginFacts finish(Facts reached);
}
