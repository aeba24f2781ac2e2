package dev.runbook.engine.transport.ssh;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.schmizz.sshj.common.Buffer;

/** Requests keys and signatures from an ssh-agent (draft-miller-ssh-agent). */
final class SshAgent {
    private static final byte REQUEST_IDENTITIES = 11;
    private static final byte IDENTITIES_ANSWER = 12;
    private static final byte SIGN_REQUEST = 13;
    private static final byte SIGN_RESPONSE = 14;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private SshAgent() {}

    /** A public key, in SSH wire format, whose private key is held by the agent. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record AgentIdentity(byte[] blob, String comment) {
        boolean matchesKey(byte[] key) {
            return Arrays.equals(blob, key) || SshKeys.isCertificateFor(blob, key);
        }
    }

    static final class AgentUnavailableException extends Exception {
        AgentUnavailableException(String reason) {
            super(reason);
        }
    }

    static List<AgentIdentity> listIdentities(Path socket) throws AgentUnavailableException {
        try {
            var response = sendRequest(socket, new Buffer.PlainBuffer().putByte(REQUEST_IDENTITIES), IDENTITIES_ANSWER);
            var found = new ArrayList<AgentIdentity>();
            for (var remaining = response.readUInt32(); remaining > 0; remaining--) {
                found.add(new AgentIdentity(response.readBytes(), response.readString()));
            }
            return found;
        } catch (Buffer.BufferException e) {
            throw new AgentUnavailableException("the SSH agent's response is truncated");
        }
    }

    /** Requests a signature from the agent. {@code flags} is 0, or selects the hash algorithm of an RSA key. */
    static byte[] sign(Path socket, AgentIdentity identity, byte[] data, int flags) throws AgentUnavailableException {
        var request = new Buffer.PlainBuffer()
                .putByte(SIGN_REQUEST)
                .putString(identity.blob())
                .putString(data)
                .putUInt32(flags);
        try {
            return sendRequest(socket, request, SIGN_RESPONSE).readBytes();
        } catch (Buffer.BufferException e) {
            throw new AgentUnavailableException("the SSH agent's response is truncated");
        }
    }

    private static Buffer.PlainBuffer sendRequest(Path socket, Buffer.PlainBuffer request, byte expected)
            throws AgentUnavailableException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            var body = request.getCompactData();
            var framed = ByteBuffer.allocate(4 + body.length)
                    .putInt(body.length)
                    .put(body)
                    .flip();
            while (framed.hasRemaining()) {
                channel.write(framed);
            }
            var in = Channels.newInputStream(channel);
            var length = ByteBuffer.wrap(in.readNBytes(4)).getInt();
            if (length < 1 || length > MAX_RESPONSE_BYTES) {
                throw new AgentUnavailableException("the agent's response has the invalid length " + length);
            }
            var response = new Buffer.PlainBuffer(in.readNBytes(length));
            var kind = response.readByte();
            if (kind != expected) {
                throw new AgentUnavailableException(
                        "the agent refused the request and responded with message type " + kind);
            }
            return response;
        } catch (IOException | RuntimeException e) {
            throw new AgentUnavailableException(String.valueOf(e.getMessage()));
        }
    }
}
