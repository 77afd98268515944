/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.v3.V3ApiVersion;
import io.quorummq.rest.header.TraceHeaders;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.RequestRouter;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signatures of requests to Tencent Cloud API 3.0, the newer of the two HTTP APIs of Tencent's Cloud
 * Message Queue (CMQ), and dispatches them.
 */
final class V3RequestHandler {
    private static final String ACTION = "X-TC-Action";
    private static final long WINDOW_SECONDS = 300;
    private static final int PARAMETERS_MAX = 1000;

    private final RequestRouter requests;
    private final Credentials credentials;
    private final InstantSource clock;
    private final RejectionLog refusals;

    V3RequestHandler(RequestRouter requests, Credentials credentials, InstantSource clock) {
        this.requests = requests;
        this.credentials = credentials;
        this.clock = clock;
        this.refusals = new RejectionLog("Request", clock);
    }

    static boolean isV3Request(Request request) {
        return request.getHeaders().contains(ACTION);
    }

    CompletionStage<byte[]> handle(Request http, byte[] body) {
        var call = new V3Call(http, body);
        return requests.handleDecoded(call.id, call.request.connection(), call::parseAndAuthenticate)
                .thenApply(reply -> call.code == null
                        ? V3ResponseWriter.write(reply, call.id)
                        : V3ResponseWriter.write(reply, call.code, call.id));
    }

    /**
     * Flattens a JSON value into parameters. For example, {@code {"Filters": [{"Name": "x"}]}} becomes
     * {@code filters.0.Name=x}.
     */
    private static void flatten(String name, @Nullable Object value, Map<String, String> flat) {
        if (value == null) {
            return;
        }
        if (value instanceof Map<?, ?> members) {
            members.forEach((member, inner) -> flatten(name + "." + member, inner, flat));
        } else if (value instanceof List<?> list) {
            var elements = list.stream().filter(Objects::nonNull).toList();
            for (var i = 0; i < elements.size(); i++) {
                flatten(name + "." + i, elements.get(i), flat);
            }
        } else if (name.isEmpty() || flat.size() >= PARAMETERS_MAX) {
            throw CmqError.CANNOT_PARSE.because(
                    "body", name, "up to " + PARAMETERS_MAX + " parameters, each with a name");
        } else {
            flat.put(Character.toLowerCase(name.charAt(0)) + name.substring(1), value.toString());
        }
    }

    private final class V3Call {
        private final long id = requests.nextId();
        private final Request http;
        private final CmqRequest request;
        private final byte[] body;

        /** The API 3.0 error code, if it is more specific than the code derived from the CMQ error. */
        private @Nullable String code;

        V3Call(Request http, byte[] body) {
            this.http = http;
            this.request = CmqRequest.of(http);
            this.body = body;
        }

        AuthenticatedRequest parseAndAuthenticate() {
            var secretId = authenticate();
            var version = V3ApiVersion.of(header("X-TC-Version")).orElseThrow(() -> {
                code = "NoSuchVersion";
                return CmqError.PARAMETERS_ERROR.because(
                        "X-TC-Version", header("X-TC-Version"), "2020-02-17, 2019-03-04");
            });
            Map<String, ?> given = request.method().equals("GET")
                    ? FormParser.parse(request.query().getBytes(UTF_8), "query")
                    : JsonValues.parse(body);
            var parameters = new HashMap<String, String>();
            given.forEach((name, value) -> flatten(name, value, parameters));
            parameters.put("SecretId", secretId);
            var traced = TraceHeaders.addTo(parameters, http.getHeaders()::getValuesList);
            return new AuthenticatedRequest(id, 0, version.qualify(header(ACTION)), traced, request.host());
        }

        private String authenticate() {
            var signature = Tc3Signature.parse(header("Authorization"))
                    .orElseThrow(() -> authFailure(
                            null, "InvalidAuthorization", "Authorization is not a valid TC3-HMAC-SHA256 signature"));
            var secretId = signature.secretId();
            var credential = credentials
                    .find(secretId)
                    .filter(Credential::canSign)
                    .orElseThrow(() -> authFailure(
                            secretId, "SecretIdNotFound", "the credential does not exist or cannot sign requests"));
            var timestamp = new RequestParams(Map.of("X-TC-Timestamp", header("X-TC-Timestamp")))
                    .requiredLong("X-TC-Timestamp");
            var now = clock.instant().getEpochSecond();
            if (timestamp < now - WINDOW_SECONDS || timestamp > now + WINDOW_SECONDS) {
                throw authFailure(
                        secretId,
                        "SignatureExpire",
                        "X-TC-Timestamp is more than " + WINDOW_SECONDS + " s from " + now);
            }
            if (credential.plaintextKeys().stream()
                    .noneMatch(key -> signature.isSignedWith(key, request, this::header, timestamp, body))) {
                throw authFailure(secretId, "SignatureFailure", "wrong signature");
            }
            return secretId;
        }

        private CmqException authFailure(@Nullable String secretId, String kind, String reason) {
            code = "AuthFailure." + kind;
            refusals.add(secretId, request.connection().remoteAddress(), () -> reason);
            return CmqError.AUTHENTICATION_FAILED.naming(reason);
        }

        private String header(String name) {
            return Objects.requireNonNullElse(http.getHeaders().get(name), "");
        }
    }
}
