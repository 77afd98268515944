/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A request whose signature was verified by the node that received it, with everything needed to execute it and
 * respond. Nodes forward requests to each other in this form.
 *
 * @param parameters all parameters, including those used for authentication
 * @param host the host that the caller connected to, as stated by the caller
 * @param waited how long the request has waited for a leader
 */
public record AuthenticatedRequest(
        long id, long clientRequestId, String action, Map<String, String> parameters, String host, Duration waited) {
    /** The authentication parameters, which are not forwarded because other nodes do not need them. */
    private static final Set<String> PROOF = Set.of("Signature", "SignatureMethod", "Timestamp", "Nonce");

    /** Creates a request that has just been received and has not waited yet. */
    public AuthenticatedRequest(
            long id, long clientRequestId, String action, Map<String, String> parameters, String host) {
        this(id, clientRequestId, action, parameters, host, Duration.ZERO);
    }

    /** Returns the ID of the credential that authenticated the request. */
    String account() {
        return parameters.getOrDefault("SecretId", "");
    }

    /**
     * Formats the action's own parameters, which are the only ones that begin with a lowercase letter, for the audit
     * log. Resource names come first because the log truncates long lines.
     */
    String formatParameters() {
        return parameters.entrySet().stream()
                .filter(parameter -> !parameter.getKey().isEmpty()
                        && Character.isLowerCase(parameter.getKey().charAt(0)))
                .sorted(Comparator.comparing((Map.Entry<String, String> parameter) ->
                                !parameter.getKey().matches("(queue|topic|subscription)Name|targetQueue"))
                        .thenComparing(Map.Entry::getKey))
                .map(parameter -> parameter.getKey() + "=" + parameter.getValue())
                .collect(Collectors.joining(" "));
    }

    AuthenticatedRequest afterWaiting(Duration time) {
        return new AuthenticatedRequest(id, clientRequestId, action, parameters, host, time);
    }

    /**
     * Encodes the request as the version, the numeric fields and then the strings. Each string is its length in bytes
     * followed by its UTF-8 encoding. Parameter names and values alternate.
     */
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream(256);
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(RequestVersion.of(action, parameters));
            out.writeLong(id);
            out.writeLong(clientRequestId);
            out.writeLong(waited.toMillis());
            write(action, out);
            write(host, out);
            for (var parameter : parameters.entrySet()) {
                if (!PROOF.contains(parameter.getKey())) {
                    write(parameter.getKey(), out);
                    write(parameter.getValue(), out);
                }
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "failed to encode the request in memory for forwarding to the leader; this is an internal error",
                    impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(String text, DataOutputStream out) throws IOException {
        var bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /**
     * Decodes a request. Throws {@link IllegalArgumentException} if the data is malformed or has an unsupported
     * version.
     */
    public static AuthenticatedRequest decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        try {
            var version = in.get();
            if (version < RequestVersion.FIRST || version > RequestVersion.LATEST) {
                throw new IllegalArgumentException("unsupported request version " + version
                        + "; this node supports versions up to " + RequestVersion.LATEST);
            }
            var id = in.getLong();
            var clientRequestId = in.getLong();
            var waited = Duration.ofMillis(in.getLong());
            var action = text(in);
            var host = text(in);
            var parameters = new HashMap<String, String>();
            while (in.hasRemaining()) {
                parameters.put(text(in), text(in));
            }
            return new AuthenticatedRequest(id, clientRequestId, action, parameters, host, waited);
        } catch (BufferUnderflowException tooShort) {
            throw new IllegalArgumentException(
                    "the forwarded request is truncated after " + bytes.length + " bytes", tooShort);
        }
    }

    private static String text(ByteBuffer in) {
        var length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        var bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
