package dev.runbook.undelete;

import java.io.IOException;

/** Why objects do not come back, and what to do next. */
public final class UndeleteFailure extends IOException {
    UndeleteFailure(String what, String next) {
        super(what + "; " + next);
    }

    UndeleteFailure(String what) {
        super(what);
    }
}
