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

/**
 * The {@code Authorization} header of AWS Signature Version 4.
 *
 * @param signedHeaders their names, separated by semicolons
 */
record SigV4Signature(
        String accessKey, String date, String region, String service, String signedHeaders, String signature) {
    static final String ALGORITHM = "AWS4-HMAC-SHA256";

    private static final String END = "aws4_request";
    private static final String HMAC = "HmacSHA256";
    private static final Pattern FORM =
            Pattern.compile(ALGORITHM + " +Credential=([^/]{1,128})/([0-9]{8})/([\\w.-]{1,64})/([\\w-]{1,64})/" + END
                    + ", *SignedHeaders=([\\w;.-]{1,1000}), *Signature=([0-9a-f]{64})");

    static Optional<SigV4Signature> parse(String header) {
        var parts = FORM.matcher(header);
        return parts.matches()
                ? Optional.of(new SigV4Signature(
                        parts.group(1), parts.group(2), parts.group(3), parts.group(4), parts.group(5), parts.group(6)))
                : Optional.empty();
    }

    List<String> headerNames() {
        return List.of(signedHeaders.split(";", -1));
    }

    String scope() {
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
        for (var name : headerNames()) {
            var value =
                    String.join(",", request.getHeaders().getValuesList(name)).strip();
            canonical
                    .append(name)
                    .append(':')
                    .append(value.contains("  ") ? value.replaceAll(" +", " ") : value)
                    .append('\n');
        }
        canonical.append('\n').append(signedHeaders).append('\n').append(Digests.sha256Hex(body));
        return utf8(String.join("\n", ALGORITHM, time, scope(), Digests.sha256Hex(utf8(canonical.toString()))));
    }

    boolean isSignedWith(byte[] signingKey, byte[] text) {
        return MessageDigest.isEqual(
                Digests.hmac(HMAC, signingKey, text), HexFormat.of().parseHex(signature));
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
