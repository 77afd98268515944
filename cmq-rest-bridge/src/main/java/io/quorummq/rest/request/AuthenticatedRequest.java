/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Accounts;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.Page;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.topic.WebhookUrls;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.RequestParams;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request whose signature was verified by the node that received it, with everything needed to execute it and
 * respond. Nodes forward requests to each other in this form.
 *
 * @param parameters all parameters, including those used for authentication
 * @param host the host that the caller connected to, as stated by the caller
 * @param waited how long the request has waited for a leader
 * @param isFromShard whether a shard of a spread tenant sent the request on the caller's behalf
 * @param parsed see {@link RequestParams#parsed}; it is not forwarded
 */
public record AuthenticatedRequest(
        long id,
        long clientRequestId,
        String action,
        Map<String, String> parameters,
        String host,
        Duration waited,
        boolean isFromShard,
        @Nullable Object parsed) {
    /** The version of a client's request. Release 0.5.0 also sends the versions 2 and 3, which mean the same. */
    private static final byte FROM_CLIENT = 1;

    /** The version of every request that one shard of a spread tenant sends to another. */
    private static final byte FROM_SHARD = 4;

    /** The parameter with the offset, limit and stride of a {@link Page.Window}, in a request from a shard. */
    private static final String WINDOW = "Window";

    /** The parameter that the node of a receive request sets. A leader of release 0.5.0 ignores it. */
    private static final String CLIENT_HOST = "ClientHost";

    /** Fits an IPv6 address with a zone. A node of release 0.5.0 forwards whatever the client has sent. */
    private static final int CLIENT_HOST_LENGTH_MAX = 64;

    /** The authentication parameters, which are not forwarded because other nodes do not need them. */
    private static final Set<String> PROOF = Set.of("Signature", "SignatureMethod", "Timestamp", "Nonce");

    /** Creates a request that has just been received and has not waited yet. */
    public AuthenticatedRequest(
            long id, long clientRequestId, String action, Map<String, String> parameters, String host) {
        this(id, clientRequestId, action, parameters, host, Duration.ZERO);
    }

    /** Creates a client's request. */
    public AuthenticatedRequest(
            long id,
            long clientRequestId,
            String action,
            Map<String, String> parameters,
            String host,
            Duration waited) {
        this(id, clientRequestId, action, parameters, host, waited, false);
    }

    public AuthenticatedRequest(
            long id,
            long clientRequestId,
            String action,
            Map<String, String> parameters,
            String host,
            Duration waited,
            boolean isFromShard) {
        this(id, clientRequestId, action, parameters, host, waited, isFromShard, null);
    }

    /** Returns the parameters as actions read them. */
    RequestParams params() {
        var window = isFromShard ? parameters.get(WINDOW) : null;
        if (window == null) {
            return new RequestParams(parameters).withParsed(parsed);
        }
        var numbers =
                Stream.of(window.split(",", -1)).mapToInt(Integer::parseInt).toArray();
        return new RequestParams(parameters, Optional.of(new Page.Window(numbers[0], numbers[1], numbers[2])));
    }

    /** Returns this request with the host of its client. The port is left out, because it changes with every connection. */
    AuthenticatedRequest from(ClientConnection client) {
        var address = client.remoteAddress();
        var more = new HashMap<>(parameters);
        more.put(CLIENT_HOST, address.substring(0, Math.max(0, address.lastIndexOf(':'))));
        return new AuthenticatedRequest(id, clientRequestId, action, more, host, waited, isFromShard, parsed);
    }

    String clientHost() {
        return LineSanitizer.of(parameters.getOrDefault(CLIENT_HOST, ""), CLIENT_HOST_LENGTH_MAX);
    }

    /** Returns this request as a shard passes it on to the shard that has its queue or move. */
    AuthenticatedRequest relayed() {
        var same = new HashMap<>(parameters);
        same.remove(WINDOW);
        return new AuthenticatedRequest(id, clientRequestId, action, same, host, waited, true);
    }

    /** Returns the request for one shard's contribution to the merged reply to this request. */
    AuthenticatedRequest forWindow(Page.Window window) {
        var more = new HashMap<>(parameters);
        more.put(WINDOW, window.offset() + "," + window.limit() + "," + window.stride());
        return new AuthenticatedRequest(id, clientRequestId, action, more, host, Duration.ZERO, true);
    }

    /** Returns a request with which a shard asks another one something for the same caller and tenant. */
    AuthenticatedRequest asking(Action question, Map<String, String> own) {
        var all = new HashMap<>(own);
        all.put("SecretId", account());
        all.put("tenant", parameters.getOrDefault("tenant", ""));
        if (NativeRequests.isMarked(parameters)) {
            NativeRequests.mark(question.name(), all);
        }
        return new AuthenticatedRequest(id, clientRequestId, question.name(), all, host, Duration.ZERO, true);
    }

    /** Returns the {@linkplain io.quorummq.core.credential.Credential#account account} of the authenticated caller. */
    String account() {
        return parameters.getOrDefault("SecretId", "");
    }

    /** Returns the ID of the caller's credential, without the roles that the account of an external user contains. */
    String callerId() {
        return Accounts.idOf(account());
    }

    /**
     * Formats the action's own parameters for the audit log: those that it has used, and the others that begin with a
     * lowercase letter. The log truncates long lines, so unused parameters come last and resource names first.
     */
    String formatParameters(Set<String> used) {
        return parameters.keySet().stream()
                .filter(name -> used.contains(name) || (!name.isEmpty() && Character.isLowerCase(name.charAt(0))))
                .sorted(Comparator.comparing((String name) -> !used.contains(name))
                        .thenComparing(name -> !name.matches("(queue|sourceQueue|topic|subscription)Name|targetQueue"))
                        .thenComparing(Comparator.naturalOrder()))
                .map(name -> name + "="
                        + LineSanitizer.of(
                                withoutSecrets(name, parameters.getOrDefault(name, "")), NameRules.LENGTH_MAX))
                .collect(Collectors.joining(" "));
    }

    private static String withoutSecrets(String name, String value) {
        if (name.equalsIgnoreCase("endpoint")) {
            return WebhookUrls.masked(value);
        }
        return name.equalsIgnoreCase("signatureKey") || name.equals("msgBody") || name.equals("properties")
                ? "****"
                : value;
    }

    AuthenticatedRequest afterWaiting(Duration time) {
        return new AuthenticatedRequest(id, clientRequestId, action, parameters, host, time, isFromShard);
    }

    /**
     * Encodes the request as the version, the numeric fields and then the strings. Each string is its length in bytes
     * followed by its UTF-8 encoding. Parameter names and values alternate.
     */
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream(256);
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(isFromShard ? FROM_SHARD : FROM_CLIENT);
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
            if (version < FROM_CLIENT || version > FROM_SHARD) {
                throw new IllegalArgumentException(
                        "unsupported request version " + version + "; this node supports versions up to " + FROM_SHARD);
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
            return new AuthenticatedRequest(
                    id, clientRequestId, action, parameters, host, waited, version == FROM_SHARD);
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
