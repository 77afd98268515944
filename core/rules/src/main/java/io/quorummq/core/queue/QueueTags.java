/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The labels that users give a queue. They have no effect on it. */
public record QueueTags(SortedMap<String, String> values) {
    /** The name of the tags in requests, responses and stored records. */
    public static final String PARAMETER = "queueTags";

    /** Begins the keys under which the SQS API notes the settings that it only reads back. */
    public static final String SQS_PREFIX = "aws:";

    private static final int TAGS_MAX = 50;
    private static final int SQS_TAGS_MAX = 2;
    private static final int KEY_LENGTH_MAX = 128;
    private static final int VALUE_LENGTH_MAX = 256;

    public static final QueueTags NONE = of(Map.of());

    /** Rejects too many tags, and a key or value that is too long or not one line, with 4000/10350. */
    public QueueTags {
        var own = values.keySet().stream()
                .filter(key -> !key.startsWith(SQS_PREFIX))
                .count();
        if (own > TAGS_MAX || values.size() - own > SQS_TAGS_MAX) {
            throw CmqError.OUT_OF_RANGE.because(PARAMETER, values.size() + " tags", "up to " + TAGS_MAX);
        }
        values.forEach((key, value) -> {
            require(key, 1, KEY_LENGTH_MAX, "keys");
            require(value, 0, VALUE_LENGTH_MAX, "values");
        });
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Reads the members of a JSON object, which must be strings. */
    public static QueueTags of(Map<?, ?> members) {
        var tags = new TreeMap<String, String>();
        members.forEach((key, value) -> {
            if (!(value instanceof String text)) {
                throw CmqError.WRONG_TYPE.because(PARAMETER, key + ": " + value, "strings as values");
            }
            tags.put(key.toString(), text);
        });
        return new QueueTags(tags);
    }

    private static void require(String text, int min, int max, String parts) {
        var length = text.codePointCount(0, text.length());
        if (length < min
                || length > max
                || text.codePoints()
                        .map(Character::getType)
                        .anyMatch(type -> type == Character.CONTROL || type == Character.SURROGATE)) {
            throw CmqError.OUT_OF_RANGE.because(
                    PARAMETER, text, parts + " of " + min + " to " + max + " characters, without control characters");
        }
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }
}
