package dev.runbook.etcd.objects.undelete;

import java.io.IOException;

/** Thrown when {@code runbook undelete} stops before making any change. The message gives the reason and a hint. */
public final class UndeleteException extends IOException {
    UndeleteException(String message, String hint) {
        super(message + "; " + hint);
    }
}
