/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Where a search continues. It names a stored position rather than the state of a leader, so it outlasts a failover.
 *
 * @param bucket the name of the delay bucket, if that is the place
 * @param major the page, or in memory the rank of a message
 * @param minor the number on that page, or in memory the storage ID
 * @param examined how many messages the search has examined so far
 * @param toSkip how many matches it still has to skip
 */
record SearchCursor(Place place, String bucket, long major, long minor, long examined, long toSkip) {
    enum Place {
        BUCKETS,
        MEMORY,
        PAGES
    }

    static SearchCursor parse(String text) {
        try {
            var parts = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
            var numbers = Stream.of(parts).skip(2).mapToLong(Long::parseLong).toArray();
            var cursor =
                    new SearchCursor(Place.valueOf(parts[0]), parts[1], numbers[0], numbers[1], numbers[2], numbers[3]);
            if (cursor.place != Place.MEMORY) {
                Objects.checkIndex(cursor.minor, Integer.MAX_VALUE / 2);
            }
            return cursor;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw CmqError.PARAMETERS_ERROR.because("cursor", text, "the cursor of the previous response");
        }
    }

    String text() {
        var plain = "%s %s %s %s %s %s".formatted(place, bucket, major, minor, examined, toSkip);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(plain.getBytes(StandardCharsets.UTF_8));
    }
}
