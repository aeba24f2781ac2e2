package dev.runbook.api.facts;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;

/** The result of a query that a step requested, from before the first step of the run. */
public record AnsweredQuery(String host, PluginQuery query, HostQueryResult result) {}
