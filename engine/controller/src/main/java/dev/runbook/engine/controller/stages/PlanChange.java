package dev.runbook.engine.controller.stages;

/**
 * The reason why a plan is out of date.
 *
 * @param description a clause that "since the plan was created" can follow
 */
public record PlanChange(String host, String description) {}
