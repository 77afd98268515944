/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.SignedRequest.LeftOut;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Diagnoses an invalid signature for the node's log. It checks the most common mistakes that clients make in the string
 * to sign; if none applies, the key is probably wrong.
 */
public final class SignatureMistake {
    private static final String BODY = "msgBody";

    private final HttpSignature signatures;

    /** Creates an instance that computes signatures with the given signer. */
    public SignatureMistake(HttpSignature signatures) {
        this.signatures = signatures;
    }

    /**
     * Describes the mistake and the expected string to sign, omitting message bodies.
     *
     * @param method {@code GET} or {@code POST}
     * @param host the Host header as received
     * @param path the documented path for this request
     * @param parameters the decoded parameters, including the invalid signature
     */
    public String of(Credential credential, String method, String host, String path, Map<String, String> parameters) {
        var request = new SignedRequest(method, host, parameters);
        var expected = new SignedRequest(method, host, changed(parameters, SignatureMistake::withoutBody))
                .textToSign(path, LeftOut.NOTHING);
        return mistake(credential, request, method, host, path, parameters) + "; the expected string to sign is "
                + expected;
    }

    private String mistake(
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
                new Attempt("with a different algorithm than SignatureMethod specifies", request, path),
                new Attempt("without the port of the host", new SignedRequest(method, bareHost, parameters), path),
                new Attempt("with " + otherMethod, new SignedRequest(otherMethod, host, parameters), path),
                new Attempt("without the path", request, ""),
                new Attempt("with the path /", request, "/"),
                new Attempt("with URL-encoded values", new SignedRequest(method, host, encoded), path));
        for (var attempt : attempts) {
            for (var hash : SignatureMethod.values()) {
                if (signatures.isMadeOf(credential, attempt.text(), hash, request.signature())) {
                    return "the key is correct, but the request was signed " + attempt.how();
                }
            }
        }
        return "the secretKey is wrong, or a different string was signed";
    }

    private static String withoutBody(Map.Entry<String, String> parameter) {
        return parameter.getKey().startsWith(BODY) ? "…" : parameter.getValue();
    }

    private static Map<String, String> changed(
            Map<String, String> parameters, Function<Map.Entry<String, String>, String> value) {
        var changed = new HashMap<String, String>();
        parameters.entrySet().forEach(parameter -> changed.put(parameter.getKey(), value.apply(parameter)));
        return changed;
    }

    private record Attempt(String how, SignedRequest request, String path) {
        String text() {
            return request.textToSign(path, LeftOut.NOTHING);
        }
    }
}
