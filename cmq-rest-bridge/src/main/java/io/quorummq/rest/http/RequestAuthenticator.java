/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.credential.SignatureDiagnostics;
import io.quorummq.core.credential.SignedRequest;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * Authenticates requests to API 2.0, the older of the two HTTP APIs of Tencent's Cloud Message Queue (CMQ). The checks
 * run in this order: missing parameters (4000/10390), parameter formats (4000/10360, 4000/10450), the secret ID
 * (4100/10270), and finally timestamp and signature (4100/10030). The response does not reveal which of the last two
 * failed, but the log does. Repeated requests are accepted, because published SDKs reuse their nonces.
 */
final class RequestAuthenticator {
    private static final String DOCUMENTED_PATH = "/v2/index.php";
    private static final List<String> REQUIRED = List.of("Action", "Timestamp", "Nonce", "SecretId", "Signature");

    private final HttpSignature signatures = new HttpSignature();
    private final Credentials credentials;
    private final InstantSource clock;
    private final long windowSeconds;
    private final RejectionLog rejections;
    private final SignatureDiagnostics diagnostics = new SignatureDiagnostics(signatures);

    RequestAuthenticator(Credentials credentials, InstantSource clock, Duration window) {
        this.credentials = credentials;
        this.clock = clock;
        this.windowSeconds = window.toSeconds();
        this.rejections = new RejectionLog("Request", clock);
    }

    void check(CmqRequest request, RequestParams params) {
        for (var name : REQUIRED) {
            params.required(name);
        }
        var timestamp = params.requiredLong("Timestamp");
        params.unsignedLong("Nonce");
        var secretId = params.required("SecretId");
        if (!Credential.canSign(secretId)) {
            rejections.add(secretId, remoteAddressOf(request), () -> "only ids that begin with AKID can sign requests");
            throw CmqError.SECRET_ID_FORMAT.because("SecretId", secretId);
        }
        var credential = credentials.find(secretId).orElseThrow(() -> {
            rejections.add(secretId, remoteAddressOf(request), () -> "there is no such credential");
            return CmqError.SECRET_ID_UNKNOWN.because("SecretId", secretId);
        });
        var now = clock.instant().getEpochSecond();
        if (timestamp < now - windowSeconds || timestamp > now + windowSeconds) {
            rejections.add(secretId, remoteAddressOf(request), () -> describeClockSkew(timestamp, now));
            throw CmqError.AUTHENTICATION_FAILED.exception();
        }
        // The PHP SDK signs a different path than the one that it requests.
        var paths = request.path().equals(DOCUMENTED_PATH)
                ? List.of(DOCUMENTED_PATH)
                : List.of(request.path(), DOCUMENTED_PATH);
        var signed = new SignedRequest(request.method(), request.host(), params.all());
        if (!signatures.verify(credential, signed, paths)) {
            if (credential.plaintextKeys().isEmpty()) {
                rejections.add(secretId, remoteAddressOf(request), () -> ErrorTexts.KEY_IS_HASHED);
                throw CmqError.AUTHENTICATION_FAILED.explained(ErrorTexts.KEY_IS_HASHED);
            }
            rejections.add(
                    secretId,
                    remoteAddressOf(request),
                    () -> diagnostics.diagnose(
                            credential, request.method(), request.host(), request.path(), params.all()));
            throw CmqError.AUTHENTICATION_FAILED.exception();
        }
    }

    private String describeClockSkew(long timestamp, long now) {
        return "its Timestamp " + timestamp + " is " + Math.abs(now - timestamp) + " s "
                + (timestamp < now ? "behind" : "ahead of") + " this node's clock; allowed: " + windowSeconds + " s";
    }

    private static String remoteAddressOf(CmqRequest request) {
        return request.connection().remoteAddress();
    }
}
