/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.Digests;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;

/** The header {@code Authorization} of AWS Signature Version 4 up to its signature. A client sends the same one all day. */
record SigV4Scope(String accessKey, String date, String region, String service, List<String> signedHeaders) {
    static final String ALGORITHM = "AWS4-HMAC-SHA256";
    static final int SIGNATURE_LENGTH = 64;

    private static final String END = "aws4_request";
    private static final String HMAC = "HmacSHA256";
    private static final Pattern FORM =
            Pattern.compile(ALGORITHM + " {1,9}Credential=([^/]{1,128})/([0-9]{8})/([\\w.-]{1,64})/([\\w-]{1,64})/"
                    + END + ", {0,9}SignedHeaders=([\\w;.-]{1,1000}), {0,9}Signature=");

    static Optional<SigV4Scope> parse(String text) {
        var parts = FORM.matcher(text);
        return parts.matches()
                ? Optional.of(new SigV4Scope(
                        parts.group(1),
                        parts.group(2),
                        parts.group(3),
                        parts.group(4),
                        List.of(parts.group(5).split(";", -1))))
                : Optional.empty();
    }

    String text() {
        return date + "/" + region + "/" + service + "/" + END;
    }

    /** Derives the key that signs all requests of one day and region. */
    byte[] signingKey(String secretKey) {
        var key = utf8("AWS4" + secretKey);
        for (var step : List.of(date, region, service, END)) {
            key = Digests.hmac(HMAC, key, utf8(step));
        }
        return key;
    }

    /** Returns what the client must have signed. It always covers the body that has arrived. */
    byte[] signedText(Request request, String time, byte[] body) {
        var uri = request.getHttpURI();
        var query = uri.getQuery();
        var canonical = new StringBuilder(request.getMethod())
                .append('\n')
                .append(encodedAgain(uri.getPath()))
                .append('\n')
                .append(
                        query == null
                                ? ""
                                : Stream.of(query.split("&", -1)).sorted().collect(Collectors.joining("&")))
                .append('\n');
        for (var name : signedHeaders) {
            var value =
                    String.join(",", request.getHeaders().getValuesList(name)).strip();
            canonical
                    .append(name)
                    .append(':')
                    .append(value.contains("  ") ? value.replaceAll(" +", " ") : value)
                    .append('\n');
        }
        canonical
                .append('\n')
                .append(String.join(";", signedHeaders))
                .append('\n')
                .append(Digests.sha256Hex(body));
        return utf8(String.join("\n", ALGORITHM, time, text(), Digests.sha256Hex(utf8(canonical.toString()))));
    }

    static boolean isSignature(String signature, byte[] signingKey, byte[] text) {
        return MessageDigest.isEqual(
                utf8(HexFormat.of().formatHex(Digests.hmac(HMAC, signingKey, text))), utf8(signature));
    }

    private static String encodedAgain(String path) {
        return path.length() <= 1
                ? "/"
                : URLEncoder.encode(path, StandardCharsets.UTF_8)
                        .replace("%2F", "/")
                        .replace("%7E", "~")
                        .replace("*", "%2A");
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
