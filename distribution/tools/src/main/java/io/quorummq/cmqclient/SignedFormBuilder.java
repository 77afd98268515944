/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.credential.SignatureMethod;
import io.quorummq.core.credential.SignedRequest;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Builds the signed form body of a CMQ API call from the caller's parameters, the common parameters and a signature
 * over all of them.
 */
final class SignedFormBuilder {
    private static final String METHOD = SignatureMethod.HMAC_SHA256.parameterValue();

    private final CmqClientEndpoint endpoint;
    private final @Nullable Credential credential;
    private final Map<String, String> common;
    private final HttpSignature signature = new HttpSignature();
    private final InstantSource clock;
    private final AtomicInteger nonce;
    private volatile @Nullable String tenant;

    /**
     * Creates the builder.
     *
     * @param credential null if the transport authenticates the calls with a password instead
     * @param common parameters to add to every call
     */
    SignedFormBuilder(
            CmqClientEndpoint endpoint,
            @Nullable Credential credential,
            Map<String, String> common,
            InstantSource clock,
            int firstNonce) {
        this.common = common;
        this.endpoint = endpoint;
        this.credential = credential;
        this.clock = clock;
        this.nonce = new AtomicInteger(firstNonce);
    }

    void actFor(@Nullable String other) {
        tenant = other;
    }

    /** Returns the body of the POST request. */
    byte[] of(String action, Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        all.putAll(common);
        all.put("Action", action);
        if (tenant != null) {
            all.putIfAbsent("tenant", tenant);
        }
        if (credential == null) {
            return encoded(all);
        }
        all.put("Nonce", Integer.toString(nonce.incrementAndGet() & Integer.MAX_VALUE));
        all.put("SecretId", credential.secretId());
        all.put("SignatureMethod", METHOD);
        all.put("Timestamp", Long.toString(clock.instant().getEpochSecond()));
        var request = new SignedRequest("POST", endpoint.host(), all);
        all.put("Signature", signature.sign(credential, request, endpoint.path()));
        return encoded(all);
    }

    private static byte[] encoded(Map<String, String> parameters) {
        int size = 0;
        for (var parameter : parameters.entrySet()) {
            size += parameter.getKey().length() + parameter.getValue().length() + 2;
        }
        var form = new GrowableByteArray(size + 64);
        var first = true;
        for (var parameter : parameters.entrySet()) {
            if (!first) {
                form.add('&');
            }
            first = false;
            form.addFormEncoded(parameter.getKey().getBytes(UTF_8));
            form.add('=');
            form.addFormEncoded(parameter.getValue().getBytes(UTF_8));
        }
        return form.toArray();
    }
}
