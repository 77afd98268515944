/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.memory.BoundedMap;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/** Verifies that a built-in user has signed a request recently. Session tokens are ignored. */
final class SqsAuthenticator {
    private static final Duration SKEW_MAX = Duration.ofMinutes(15);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'");
    private static final int CACHED_MAX = 1000;

    /** Without the second, anyone who sees a request could turn it into another action. */
    private static final List<String> ALWAYS_SIGNED = List.of("host", "x-amz-target");

    private final Credentials credentials;
    private final InstantSource clock;
    private final RejectionLog rejections;
    private final Map<List<String>, byte[]> signingKeys = BoundedMap.lru(CACHED_MAX);
    private final Map<String, SigV4Scope> scopes = BoundedMap.lru(CACHED_MAX);
    private final Map<String, Instant> times = BoundedMap.lru(CACHED_MAX);

    SqsAuthenticator(Credentials credentials, InstantSource clock) {
        this.credentials = credentials;
        this.clock = clock;
        this.rejections = new RejectionLog("Request", clock);
    }

    SigV4Scope verify(Request request, byte[] body, String address) {
        var header = Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.AUTHORIZATION), "");
        var signatureStart = Math.max(0, header.length() - SigV4Scope.SIGNATURE_LENGTH);
        var scope = scopes.computeIfAbsent(header.substring(0, signatureStart), SqsAuthenticator::scopeOf);
        BiFunction<SqsError, String, CmqException> rejection = (error, reason) -> {
            rejections.add(scope.accessKey(), address, () -> reason);
            return error.explained(reason);
        };
        var time = Objects.requireNonNullElse(request.getHeaders().get("X-Amz-Date"), "");
        var signed = times.computeIfAbsent(time, SqsAuthenticator::instantOf);
        var credential = credentials
                .find(scope.accessKey())
                .filter(Credential::canSign)
                .orElseThrow(() -> rejection.apply(
                        SqsError.INVALID_CLIENT_TOKEN_ID,
                        "No user has this access key; only IDs that begin with AKID can sign requests"));
        if (!scope.service().equals("sqs") || !time.startsWith(scope.date())) {
            throw rejection.apply(
                    SqsError.SIGNATURE_DOES_NOT_MATCH,
                    "The credential must be scoped to the day of X-Amz-Date and the service sqs, not to "
                            + scope.text());
        }
        var now = clock.instant();
        if (Duration.between(signed, now).abs().compareTo(SKEW_MAX) > 0) {
            throw rejection.apply(
                    SqsError.SIGNATURE_DOES_NOT_MATCH,
                    "Signature expired: " + time + " is more than " + SKEW_MAX.toMinutes() + " minutes from "
                            + TIME.format(now.atOffset(ZoneOffset.UTC)));
        }
        var text = scope.signedText(request, time, body);
        var keys = credential.plaintextKeys();
        for (var key : keys) {
            var signingKey =
                    signingKeys.computeIfAbsent(List.of(key, scope.date(), scope.region()), _ -> scope.signingKey(key));
            if (SigV4Scope.isSignature(header.substring(signatureStart), signingKey, text)) {
                return scope;
            }
        }
        throw rejection.apply(
                SqsError.SIGNATURE_DOES_NOT_MATCH,
                keys.isEmpty()
                        ? ErrorTexts.KEY_IS_HASHED
                        : "The signature does not match. Check the secret key, and that no proxy changes the header Host, the path or the body");
    }

    private static SigV4Scope scopeOf(String text) {
        return SigV4Scope.parse(text)
                .filter(scope -> scope.signedHeaders().containsAll(ALWAYS_SIGNED))
                .orElseThrow(
                        () -> SqsError.INCOMPLETE_SIGNATURE.explained(
                                "The header Authorization must have a signature of version 4 that covers Host and X-Amz-Target"));
    }

    private static Instant instantOf(String time) {
        try {
            return LocalDateTime.parse(time, TIME).toInstant(ZoneOffset.UTC);
        } catch (DateTimeParseException e) {
            throw SqsError.INCOMPLETE_SIGNATURE.because("X-Amz-Date", time, "a time such as 20270109T120000Z");
        }
    }
}
