package dev.runbook.fleet;

/** Thrown when a test cluster cannot be created, reached or used. The message suggests a fix if one is known. */
public final class TestClusterException extends RuntimeException {
    public TestClusterException(String message) {
        super(message);
    }

    public TestClusterException(String message, Throwable cause) {
        super(message, cause);
    }
}
