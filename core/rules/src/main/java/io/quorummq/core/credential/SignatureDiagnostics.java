/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.SignedRequest.OmittedValues;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Diagnoses an invalid signature for the node's log. It checks the most common mistakes that clients make in the string
 * to sign; if none applies, the key is probably wrong.
 */
public final class SignatureDiagnostics {
    /** The parameters whose values are logged. Any other may hold a key, a webhook's token or a part of a message. */
    private static final Set<String> SHOWN = Set.of(
            "Action",
            "Nonce",
            "Region",
            "RequestClient",
            "SecretId",
            "SignatureMethod",
            "Timestamp",
            "Version",
            "queueName",
            "subscriptionName",
            "tenant",
            "topicName");

    private final HttpSignature signatures;

    /** Creates an instance that computes signatures with the given signer. */
    public SignatureDiagnostics(HttpSignature signatures) {
        this.signatures = signatures;
    }

    /**
     * Describes the mistake and the expected string to sign, omitting the values that may be secret.
     *
     * @param method {@code GET} or {@code POST}
     * @param host the Host header as received
     * @param path the documented path for this request
     * @param parameters the decoded parameters, including the invalid signature
     */
    public String diagnose(
            Credential credential, String method, String host, String path, Map<String, String> parameters) {
        var request = new SignedRequest(method, host, parameters);
        var expected = new SignedRequest(method, host, changed(parameters, SignatureDiagnostics::shownValue))
                .textToSign(path, OmittedValues.NOTHING);
        return findMistake(credential, request, method, host, path, parameters) + "; the expected string to sign is "
                + expected;
    }

    private String findMistake(
            Credential credential,
            SignedRequest request,
            String method,
            String host,
            String path,
            Map<String, String> parameters) {
        var otherMethod = "GET".equals(method) ? "POST" : "GET";
        var encoded = changed(parameters, entry -> URLEncoder.encode(entry.getValue(), UTF_8));
        var bareHost = host.replaceFirst(":\\d+$", "");
        var attempts = List.of(
                new SigningVariant("with a different algorithm than SignatureMethod specifies", request, path),
                new SigningVariant(
                        "without the port of the host", new SignedRequest(method, bareHost, parameters), path),
                new SigningVariant("with " + otherMethod, new SignedRequest(otherMethod, host, parameters), path),
                new SigningVariant("without the path", request, ""),
                new SigningVariant("with the path /", request, "/"),
                new SigningVariant("with URL-encoded values", new SignedRequest(method, host, encoded), path));
        for (var attempt : attempts) {
            for (var hash : SignatureMethod.values()) {
                if (signatures.isSignatureOf(credential, attempt.text(), hash, request.signature())) {
                    return "the key is correct, but the request was signed " + attempt.how();
                }
            }
        }
        return "the secretKey is wrong, or a different string was signed";
    }

    private static String shownValue(Map.Entry<String, String> parameter) {
        return SHOWN.contains(parameter.getKey()) ? parameter.getValue() : "…";
    }

    private static Map<String, String> changed(
            Map<String, String> parameters, Function<Map.Entry<String, String>, String> value) {
        var changed = new HashMap<String, String>();
        parameters.entrySet().forEach(parameter -> changed.put(parameter.getKey(), value.apply(parameter)));
        return changed;
    }

    private record SigningVariant(String how, SignedRequest request, String path) {
        String text() {
            return request.textToSign(path, OmittedValues.NOTHING);
        }
    }
}
