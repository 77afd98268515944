/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.topic.SignatureKey;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Signs push requests so that the receiver can verify that a message comes from this cluster, is unmodified and is
 * recent. The headers follow the Standard Webhooks specification, which has libraries in most languages.
 */
final class PushSignature {
    /** The header that signs the metadata headers, because Standard Webhooks signs only the body. */
    static final String OF_METADATA = "QMQ-Signature";

    private static final String OF_BODY = "webhook-signature";
    private static final String ALGORITHM = "HmacSHA256";

    private PushSignature() {}

    /** Returns the signature headers for a message with the given ID and body that is sent at {@code now}. */
    static Map<String, String> headers(SignatureKey key, String id, Instant now, byte[] body) {
        var seconds = Long.toString(now.getEpochSecond());
        return Map.of(
                "webhook-id",
                id,
                "webhook-timestamp",
                seconds,
                OF_BODY,
                "v1," + sign(key, id + "." + seconds + ".", body));
    }

    /**
     * Returns the signature of the content type and the {@code QMQ-} headers. It also covers the signature of the body,
     * so that the headers cannot be combined with another message.
     */
    static String ofMetadata(SignatureKey key, String contentType, Map<String, String> headers) {
        var signed = new TreeMap<String, String>();
        // Some servers normalize the letter case of this value.
        signed.put("content-type", contentType.toLowerCase(Locale.ROOT));
        headers.forEach((name, value) -> {
            if (name.startsWith("QMQ-") || name.equals(OF_BODY)) {
                signed.put(name.toLowerCase(Locale.ROOT), value);
            }
        });
        var lines = new StringBuilder();
        signed.forEach((name, value) -> lines.append(name + ":" + value + "\n"));
        return "v1," + sign(key, lines.toString(), new byte[0]);
    }

    private static String sign(SignatureKey key, String head, byte[] body) {
        return Base64.getEncoder().encodeToString(Digests.hmac(ALGORITHM, key.bytes(), head.getBytes(UTF_8), body));
    }
}
