/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.util.List;

/** The key by which a published message is routed. It consists of dot-separated words. */
public record RoutingKey(String value) {
    static List<String> words(String key) {
        return List.of(key.split("\\.", -1));
    }

    @Override
    public String toString() {
        return value;
    }
}
