/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.credential.SignatureMethod;
import io.quorummq.core.credential.SignedRequest;
import io.quorummq.rest.action.NativeRequests;
import java.net.URLEncoder;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Builds the signed form body of a CMQ API call from the caller's parameters, the common parameters and a signature
 * over all of them.
 */
final class SignedFormBuilder {
    private static final String METHOD = SignatureMethod.HMAC_SHA256.parameterValue();

    private final CmqClientEndpoint endpoint;
    private volatile @Nullable Credential credential;
    private final boolean isNative;
    private final HttpSignature signature = new HttpSignature();
    private final InstantSource clock;
    private final AtomicInteger nonce;
    private volatile @Nullable String tenant;

    /**
     * Creates the builder.
     *
     * @param credential null if the transport authenticates the calls with a password instead
     * @param isNative whether the calls are {@linkplain NativeRequests native requests}
     */
    SignedFormBuilder(
            CmqClientEndpoint endpoint,
            @Nullable Credential credential,
            boolean isNative,
            InstantSource clock,
            int firstNonce) {
        this.isNative = isNative;
        this.endpoint = endpoint;
        this.credential = credential;
        this.clock = clock;
        this.nonce = new AtomicInteger(firstNonce);
    }

    void actFor(@Nullable String other) {
        tenant = other;
    }

    /** Leaves the authentication of later calls to the transport. */
    void stopSigning() {
        credential = null;
    }

    /** Returns the body of the POST request. */
    byte[] of(String action, Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        if (isNative) {
            NativeRequests.mark(action, all);
        }
        all.put("Action", action);
        if (tenant != null) {
            all.putIfAbsent("tenant", tenant);
        }
        var signer = credential;
        if (signer == null) {
            return encoded(all);
        }
        all.put("Nonce", Integer.toString(nonce.incrementAndGet() & Integer.MAX_VALUE));
        all.put("SecretId", signer.secretId());
        all.put("SignatureMethod", METHOD);
        all.put("Timestamp", Long.toString(clock.instant().getEpochSecond()));
        var request = new SignedRequest("POST", endpoint.host(), all);
        all.put("Signature", signature.sign(signer, request, endpoint.path()));
        return encoded(all);
    }

    private static byte[] encoded(Map<String, String> parameters) {
        var form = new StringJoiner("&");
        parameters.forEach(
                (name, value) -> form.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
        return form.toString().getBytes(UTF_8);
    }
}
