package dev.runbook.engine.transport.shell;

import com.google.common.collect.Comparators;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.LoginRejectedException.Reason;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.LoginResult.Kind;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.LoginCredentials;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Tries a new login until its result is certain, while an older session may still be open.
 *
 * <p>Most failures are retried until the timeout. A denied login is repeated only a few times, because fail2ban would
 * otherwise block the address, and with it the session that can still repair the host.
 *
 * @param credentials those of the last login that succeeded, or empty if the host needs only sudo
 * @param isSessionResponding sends a request through the older session
 */
record LoginAttempts(
        String host,
        Optional<LoginCredentials> credentials,
        BooleanSupplier isSessionResponding,
        LoginRequest request) {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    /** Stays below the six connections in 30 s that `ufw limit` allows. That rule also counts rejected attempts. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** The pause after a repeated denial. It gives a service such as sssd the time to start. */
    private static final Duration PAUSE_AFTER_DENIALS = Duration.ofSeconds(30);

    private static final Duration CANCELLATION_INTERVAL = Duration.ofMillis(100);

    /** A person can respond to only one login at a time, and the other logins would time out meanwhile. */
    private static final Object PERSON_LOCK = new Object();

    @FunctionalInterface
    interface Attempt {
        void logIn() throws NodeUnreachableException;
    }

    LoginResult run(Attempt attempt, Duration timeout) {
        if (credentials.filter(LoginCredentials::needsPerson).isEmpty()) {
            return repeat(attempt, Deadline.after(timeout));
        }
        if (!request.isAttended()) {
            return new LoginResult(Kind.NEEDS_PERSON, "the login needs a security key, and there is no terminal");
        }
        synchronized (PERSON_LOCK) {
            request.onStatus().accept("touch your security key to check that a new login works");
            return repeat(attempt, Deadline.after(timeout));
        }
    }

    private LoginResult repeat(Attempt attempt, Deadline deadline) {
        var pause = FIRST_PAUSE;
        int denials = 0;
        for (int number = 1; ; number++) {
            NodeUnreachableException failure;
            try {
                attempt.logIn();
                return LoginResult.ACCEPTED;
            } catch (NodeUnreachableException e) {
                failure = e;
            }
            var reason = failure.formatMessageWithoutHost(host);
            var certain = findCertainResult(failure, reason);
            if (certain.isPresent()) {
                return certain.get();
            }
            // A host that boots denies logins for a while, and then there is no session left to protect.
            if (isDenial(failure) && isSessionResponding.getAsBoolean()) {
                denials++;
            }
            // A single failure may be a fault that has already passed.
            if (denials >= request.maxDenials() || (number > 1 && deadline.isExpired())) {
                return new LoginResult(isCausedByHost(failure) ? Kind.REFUSED : Kind.UNREACHABLE, reason);
            }
            if (number == 2) {
                request.onStatus()
                        .accept("a new login has failed (" + reason + "); retrying for up to "
                                + deadline.length().toSeconds() + " s");
            }
            var wanted = denials > 1 ? PAUSE_AFTER_DENIALS : pause;
            if (!sleep(number == 1 ? wanted : Comparators.min(wanted, deadline.remainingTime()), request.cancelled())) {
                return new LoginResult(Kind.UNREACHABLE, "cancelled; last status: " + reason);
            }
            pause = Comparators.min(pause.multipliedBy(2), MAX_PAUSE);
        }
    }

    /** Returns the result if a further attempt cannot change it. */
    private Optional<LoginResult> findCertainResult(NodeUnreachableException failure, String reason) {
        if (failure instanceof ShellRefusedException refused) {
            // Repeating a wrong password for sudo would make pam_faillock lock the account.
            return refused.concernsPassword() ? Optional.of(new LoginResult(Kind.REFUSED, reason)) : Optional.empty();
        }
        if (failure instanceof ConnectionFailedException) {
            return Optional.empty();
        }
        var expired = credentials.flatMap(LoginCredentials::findExpired);
        if (expired.isPresent()) {
            return Optional.of(new LoginResult(Kind.CREDENTIAL_EXPIRED, expired.get() + " has expired or is gone"));
        }
        if (failure instanceof LoginRejectedException rejected && rejected.reason() == Reason.NOT_SIGNED) {
            return Optional.of(new LoginResult(Kind.NEEDS_PERSON, "the SSH agent or the security key has not signed"));
        }
        return Optional.empty();
    }

    private static boolean isDenial(NodeUnreachableException failure) {
        return failure instanceof ShellRefusedException
                || (failure instanceof LoginRejectedException rejected && rejected.reason() == Reason.DENIED);
    }

    private boolean isCausedByHost(NodeUnreachableException failure) {
        if (failure instanceof LoginRejectedException rejected && isDenial(rejected)) {
            return rejected.isRejectedByTargetHost();
        }
        // A fault of the network would also affect the open session. A firewall rule or a stopped sshd does not.
        return isSessionResponding.getAsBoolean();
    }

    /** Returns false if the wait was cancelled. */
    static boolean sleep(Duration length, BooleanSupplier cancelled) {
        var end = Deadline.after(length);
        while (!end.isExpired() && !cancelled.getAsBoolean()) {
            if (!Deadline.trySleep(CANCELLATION_INTERVAL)) {
                return false;
            }
        }
        return !cancelled.getAsBoolean();
    }
}
