package dev.runbook.api.step;

/** A value that a step type provides to later steps. The value is known when the step is planned. */
public record StepOutputDeclaration(String name, ValueType type, String doc) {}
