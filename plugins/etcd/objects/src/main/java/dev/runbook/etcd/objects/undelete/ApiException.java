package dev.runbook.etcd.objects.undelete;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Thrown when a request to the API server fails. The error message never contains Secret values from the request. */
public final class ApiException extends IOException {
    /**
     * Matches temporary admission errors, which disappear once a Kubernetes controller or the API server's cache has
     * seen a newly created object.
     */
    private static final Pattern TEMPORARY_ADMISSION_ERROR = Pattern.compile(
            "status unknown for quota|serviceaccount \".*\" not found|no PriorityClass with name|RuntimeClass \".*\""
                    + " not found");

    private final int code;
    private final String reason;
    private final List<String> invalidFields;

    /**
     * Creates an exception for an error response.
     *
     * @param code the HTTP status code, or 0 if no response was received
     * @param status the Status object of the response
     */
    ApiException(int code, String message, JsonNode status) {
        super(message);
        this.code = code;
        this.reason = status.path("reason").asString("");
        this.invalidFields = List.copyOf(status.at("/details/causes").findValuesAsString("field"));
    }

    ApiException(int code, String message) {
        this(code, message, MissingNode.getInstance());
    }

    /** Returns the HTTP status code, or 0 if no response was received. */
    int code() {
        return code;
    }

    boolean isAlreadyExists() {
        return reason.equals("AlreadyExists");
    }

    /** Returns the paths of the fields that failed validation, such as {@code spec.ports[0].nodePort}. */
    List<String> invalidFields() {
        return invalidFields;
    }

    /** Returns whether the same request may succeed later. */
    boolean isTemporary() {
        return switch (code) {
            case 0, 404, 429 -> true;
            case 403 -> TEMPORARY_ADMISSION_ERROR.matcher(describe()).find();
            case 409 -> !isAlreadyExists();
            default -> code >= 500;
        };
    }

    String describe() {
        return String.valueOf(getMessage());
    }
}
