package dev.runbook.api.action;

/**
 * Identifies an action on one host.
 *
 * @param run the ID of the run
 * @param number the action's sequence number in the host's journal
 * @param record a file name that only this action and its undo actions get, in every attempt. It consists of the numbers
 *     of the step and the action in the plan, as in {@code 4.2}. An action records below {@code $rb_run/NAME} what its
 *     undo needs.
 */
public record ActionId(String run, long number, String record) {}
