/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import java.util.List;

/** The tags of a message or of a subscription's filter. Each has up to 64 characters. */
public record Tags(List<String> values) {
    public static final Tags NONE = new Tags(List.of());

    private static final int LENGTH_MAX = 64;

    /**
     * Rejects tags that CMQ does not allow with 4000/10720. Commas are not allowed, because they separate the tags in
     * CMQ's push header.
     */
    public Tags {
        values = List.copyOf(values);
        for (var tag : values) {
            if (tag.isEmpty()
                    || tag.length() > LENGTH_MAX
                    || tag.indexOf(',') >= 0
                    || tag.chars().anyMatch(Character::isISOControl)) {
                throw CmqError.TAGS.because("tag", tag, "1 to " + LENGTH_MAX + " characters without a comma");
            }
        }
    }
}
