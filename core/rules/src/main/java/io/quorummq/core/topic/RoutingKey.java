/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The key by which a published message is routed. It consists of dot-separated words and has at most 64 bytes. */
public record RoutingKey(String value) {
    static final int BYTES_MAX = 64;
    static final int DOTS_MAX = 15;

    /** Rejects a key that is too long (4000/10350) or has more than 15 dots (4000/10691). */
    public RoutingKey {
        check("routingKey", value);
    }

    static void check(String parameter, String value) {
        if (value.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw CmqError.OUT_OF_RANGE.because(parameter, value, "at most " + BYTES_MAX + " bytes");
        }
        if (value.chars().filter(c -> c == '.').count() > DOTS_MAX) {
            throw CmqError.TOO_MANY_DOTS.because(parameter, value, "at most " + DOTS_MAX + " dots");
        }
    }

    static List<String> words(String key) {
        return List.of(key.split("\\.", -1));
    }

    @Override
    public String toString() {
        return value;
    }
}
