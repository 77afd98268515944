/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.credential.SignatureMethod;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parsed {@code Authorization} header of a Tencent Cloud API 3.0 request. */
record Tc3Signature(String secretId, String date, String service, String signedHeaders, String signature) {
    private static final String ALGORITHM = "TC3-HMAC-SHA256";
    private static final String END = "tc3_request";
    private static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    private static final Pattern FORM =
            Pattern.compile(ALGORITHM + " Credential=([^/]{1,128})/([0-9-]{10})/([^/]{0,300})/" + END
                    + ", ?SignedHeaders=([a-z0-9;-]{1,300}), ?Signature=([0-9a-f]{64})");

    static Optional<Tc3Signature> parse(String header) {
        var parts = FORM.matcher(header);
        return parts.matches()
                ? Optional.of(new Tc3Signature(
                        parts.group(1), parts.group(2), parts.group(3), parts.group(4), parts.group(5)))
                : Optional.empty();
    }

    /**
     * Returns whether the request was signed with the given key. The host is tried with and without its port, because
     * the Node.js SDK signs it without.
     */
    boolean isSignedWith(String key, CmqRequest request, UnaryOperator<String> headers, long timestamp, byte[] body) {
        var derived = ("TC3" + key).getBytes(UTF_8);
        for (var step : List.of(date, service, END)) {
            derived = SignatureMethod.HMAC_SHA256.mac(derived, step);
        }
        // The sender chooses whether the payload is signed, and the signature covers that choice.
        var isUnsigned = headers.apply("X-TC-Content-SHA256").equals(UNSIGNED);
        var payload = Digests.sha256Hex(isUnsigned ? UNSIGNED.getBytes(UTF_8) : body);
        for (var host : List.of(request.host(), request.host().replaceFirst(":[0-9]+$", ""))) {
            var lines = Stream.of(signedHeaders.split(";", -1))
                    .map(name -> name + ":"
                            + (name.equals("host") ? host : headers.apply(name).toLowerCase(Locale.ROOT)) + "\n")
                    .collect(Collectors.joining());
            var canonical =
                    String.join("\n", request.method(), request.path(), request.query(), lines, signedHeaders, payload);
            var text = String.join(
                    "\n",
                    ALGORITHM,
                    Long.toString(timestamp),
                    String.join("/", date, service, END),
                    Digests.sha256Hex(canonical.getBytes(UTF_8)));
            if (MessageDigest.isEqual(
                    SignatureMethod.HMAC_SHA256.mac(derived, text),
                    HexFormat.of().parseHex(signature))) {
                return true;
            }
        }
        return false;
    }
}
