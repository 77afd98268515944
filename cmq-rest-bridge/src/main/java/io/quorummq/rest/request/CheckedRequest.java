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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A request whose signature was checked where it came in, with all that its action and its answer need: this is what one
 * node hands to another.
 *
 * @param parameters those that prove who sent it included
 * @param host where the caller reaches us, as it says itself
 * @param waited how long it has waited for somebody to lead
 */
public record CheckedRequest(
        long id, long clientRequestId, String action, Map<String, String> parameters, String host, Duration waited) {
    private static final byte VERSION = 1;

    /** The same bytes, which an older leader refuses: it would pass over {@code tenant} and {@code transaction}, and do harm. */
    private static final byte STRICT_VERSION = 2;

    private static final Set<String> NO_TRANSACTION = Set.of("", "0", "false");

    /** What proved who sent the request; no other node has a use for it. */
    private static final Set<String> PROOF = Set.of("Signature", "SignatureMethod", "Timestamp", "Nonce");

    /** A request that has just come in. */
    public CheckedRequest(long id, long clientRequestId, String action, Map<String, String> parameters, String host) {
        this(id, clientRequestId, action, parameters, host, Duration.ZERO);
    }

    /** The id of the credential that it came with. */
    String account() {
        return parameters.getOrDefault("SecretId", "");
    }

    /** The action's own parameters, which alone begin in lower case; names first, since a log cuts long lines. */
    String words() {
        return parameters.entrySet().stream()
                .filter(parameter -> !parameter.getKey().isEmpty()
                        && Character.isLowerCase(parameter.getKey().charAt(0)))
                .sorted(Comparator.comparing((Map.Entry<String, String> parameter) ->
                                !parameter.getKey().matches("(queue|topic|subscription)Name|targetQueue"))
                        .thenComparing(Map.Entry::getKey))
                .map(parameter -> parameter.getKey() + "=" + parameter.getValue())
                .collect(Collectors.joining(" "));
    }

    CheckedRequest afterWaiting(Duration time) {
        return new CheckedRequest(id, clientRequestId, action, parameters, host, time);
    }

    /** The version, the numbers, then texts: each its length in bytes and its UTF-8; names and values come in turn. */
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream(256);
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(version());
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
            throw new UncheckedIOException("failed to encode the request in memory", impossible);
        }
        return bytes.toByteArray();
    }

    private byte version() {
        var isPlain = parameters.getOrDefault("tenant", "").isEmpty()
                && NO_TRANSACTION.contains(
                        parameters.getOrDefault("transaction", "").toLowerCase(Locale.ROOT));
        return isPlain ? VERSION : STRICT_VERSION;
    }

    private static void write(String text, DataOutputStream out) throws IOException {
        var bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Throws {@link IllegalArgumentException} for what another version of this program has written, or nobody. */
    public static CheckedRequest decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        try {
            var version = in.get();
            if (version != VERSION && version != STRICT_VERSION) {
                throw new IllegalArgumentException("unsupported request version " + version
                        + "; this node supports versions up to " + STRICT_VERSION);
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
            return new CheckedRequest(id, clientRequestId, action, parameters, host, waited);
        } catch (BufferUnderflowException tooShort) {
            throw new IllegalArgumentException("the request is truncated after " + bytes.length + " bytes", tooShort);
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
