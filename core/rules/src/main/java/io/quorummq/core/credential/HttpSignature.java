/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.SignedRequest.OmittedValues;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Signs CMQ HTTP requests and verifies their signatures. One instance serves all threads. */
public final class HttpSignature {
    private static final OmittedValues[] VARIANTS = OmittedValues.values();

    /** Returns the value of the {@code Signature} parameter for the request. An existing signature is ignored. */
    public String sign(Credential credential, SignedRequest request, String path) {
        return new String(signature(credential.secretKey(), request, path, OmittedValues.NOTHING), ISO_8859_1);
    }

    /**
     * Returns whether the request's {@code Signature} parameter was computed with a key of this credential for any of
     * the given paths. Accepts each way in which SDKs omit values from the signature: omitting none, omitting those
     * that begin with {@code @} (POST only), or omitting empty ones. Compares in constant time. The caller must check
     * the request's age and whether its ID can sign.
     */
    public boolean verify(Credential credential, SignedRequest request, List<String> paths) {
        return credential.plaintextKeys().stream().anyMatch(key -> verify(key, request, paths));
    }

    private boolean verify(String key, SignedRequest request, List<String> paths) {
        var given = request.signature().getBytes(ISO_8859_1);
        for (var leftOut : VARIANTS) {
            if (request.appliesTo(leftOut)) {
                for (var path : paths) {
                    if (MessageDigest.isEqual(signature(key, request, path, leftOut), given)
                            || (request.maySha256()
                                    && MessageDigest.isEqual(
                                            signature(
                                                    key,
                                                    request.textToSign(path, leftOut),
                                                    SignatureMethod.HMAC_SHA256),
                                            given))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns whether the signature was computed over exactly this text. */
    boolean isSignatureOf(Credential credential, String text, SignatureMethod method, String signature) {
        return MessageDigest.isEqual(signature(credential.secretKey(), text, method), signature.getBytes(ISO_8859_1));
    }

    private byte[] signature(String key, SignedRequest request, String path, OmittedValues leftOut) {
        return signature(key, request.textToSign(path, leftOut), request.signatureMethod());
    }

    private byte[] signature(String key, String text, SignatureMethod method) {
        return Base64.getEncoder().encode(method.mac(key.getBytes(UTF_8), text));
    }

    /** Returns the request's parameters and their signature, URL-encoded for a query string or a form body. */
    public String signedForm(Credential credential, String method, URI address, Map<String, String> unsigned) {
        var parameters = new TreeMap<>(unsigned);
        parameters.put(
                "Signature",
                sign(credential, new SignedRequest(method, address.getAuthority(), unsigned), address.getPath()));
        return parameters.entrySet().stream()
                .map(parameter ->
                        parameter.getKey() + "=" + URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }
}
