package dev.runbook.etcd.cluster.kms;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredKmsPlugin;
import dev.runbook.etcd.core.encryption.KmsException;
import dev.runbook.etcd.core.encryption.KmsException.Kind;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One gRPC call that curl makes on a host. The result may contain a data key, so it must not become a fact. */
record KmsCallQuery(RequiredKmsPlugin plugin, String method, ByteString request) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(KmsCallQuery.class, "kms.sh");

    /** A gRPC message follows a flag for compression and its length in four bytes. */
    private static final int FRAME_HEADER_BYTES = 5;

    private static final Pattern STATUS = Pattern.compile("(?m)^grpc-status: *(\\d+)");
    private static final Pattern MESSAGE = Pattern.compile("(?m)^grpc-message: *(.{1,300})");
    private static final Pattern ESCAPED_CHARACTER = Pattern.compile("%([2-6][0-9A-F]|7[0-9A-E])");

    @Override
    public ShellCall call() {
        var frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + request.size());
        request.copyTo(frame.put((byte) 0).putInt(request.size()));
        return SCRIPT.call(
                "rb_call_kms_plugin",
                plugin.socket(),
                Long.toString(plugin.timeout().toSeconds()),
                method,
                Base64.getEncoder().encodeToString(frame.array()));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.QueryFailure("the host is simulated");
    }

    ByteString send(HostConnection host) throws KmsException {
        HostQueryResult result;
        try {
            result = host.query(List.of(this), plugin.timeout().plusSeconds(30)).getFirst();
        } catch (NodeUnreachableException e) {
            throw new KmsException(Kind.NO_ACCESS, String.valueOf(e.getMessage()));
        }
        if (result instanceof HostQueryResult.TextResult(var text)) {
            return parseOutput(new String(Base64.getMimeDecoder().decode(text), ISO_8859_1));
        }
        throw new KmsException(
                Kind.NO_ACCESS, result instanceof HostQueryResult.QueryFailure(var reason) ? reason : "no result");
    }

    /** The exit statuses are those of curl(1). */
    private ByteString parseOutput(String output) throws KmsException {
        int lastLine = output.lastIndexOf('\n') + 1;
        String status = output.substring(lastLine);
        if (status.equals("0")) {
            return parseResponse(output.substring(0, lastLine));
        }
        throw switch (status) {
            case "missing" -> new KmsException(Kind.NO_ANSWER, "the socket does not exist");
            case "7" -> new KmsException(Kind.NO_ANSWER, "the connection is refused");
            case "28" ->
                new KmsException(
                        Kind.NO_ANSWER,
                        "the request timed out after " + plugin.timeout().toSeconds() + " s");
            case "52", "55", "56" -> new KmsException(Kind.NO_ANSWER, "the connection is closed without a response");
            case "denied" -> new KmsException(Kind.NO_ACCESS, "only root may use the socket");
            case "127" -> new KmsException(Kind.NO_ACCESS, "curl is not installed");
            case "1", "2", "4" -> new KmsException(Kind.NO_ACCESS, "curl lacks support for HTTP/2 or Unix sockets");
            default -> new KmsException(Kind.NO_ACCESS, "curl has exited with status " + status);
        };
    }

    /** The response consists of the headers, at most one message, and the trailers. */
    private static ByteString parseResponse(String response) throws KmsException {
        int start = response.indexOf("\r\n\r\n") + 4;
        ByteString message = ByteString.EMPTY;
        String metadata = response;
        if (response.startsWith("\0", start)) {
            byte[] body = response.substring(start).getBytes(ISO_8859_1);
            int length = body.length < FRAME_HEADER_BYTES
                    ? -1
                    : ByteBuffer.wrap(body).getInt(1);
            if (length < 0 || length > body.length - FRAME_HEADER_BYTES) {
                throw new KmsException(Kind.REJECTED, "its response is incomplete");
            }
            message = ByteString.copyFrom(body, FRAME_HEADER_BYTES, length);
            metadata = response.substring(start + FRAME_HEADER_BYTES + length);
        }
        // Some versions of curl lose trailers, so a message without a status counts as a success.
        Matcher status = STATUS.matcher(metadata);
        if (status.find() ? status.group(1).equals("0") : !message.isEmpty()) {
            return message;
        }
        Matcher error = MESSAGE.matcher(metadata);
        throw new KmsException(Kind.REJECTED, error.find() ? unescape(error.group(1)) : "it gives no reason");
    }

    /** Decodes the printable characters that gRPC has percent-encoded. */
    private static String unescape(String text) {
        return ESCAPED_CHARACTER
                .matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
    }
}
