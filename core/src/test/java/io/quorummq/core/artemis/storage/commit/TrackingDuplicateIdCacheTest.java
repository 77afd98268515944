/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.impl.DuplicateIDCaches;
import org.junit.jupiter.api.Test;

class TrackingDuplicateIdCacheTest {
    private static final SimpleString ADDRESS = SimpleString.of("orders");
    private static final byte[] ID = "1".getBytes(UTF_8);

    @Test
    void clearRemovesIdsCachedBeforeTrackingStarted() throws Exception {
        var earlier = DuplicateIDCaches.inMemory(ADDRESS, 10);
        earlier.addToCache(ID);
        var ids = new TrackingDuplicateIdCache(
                ADDRESS,
                new PendingDuplicateIds(),
                earlier,
                () -> Optional.of(DuplicateIDCaches.inMemory(ADDRESS, 10)));

        ids.clear();

        assertThat(ids.contains(ID)).isFalse();
    }

    @Test
    void countingIdsOfAddressWithoutIdsAllocatesNoCache() {
        var ids = new TrackingDuplicateIdCache(ADDRESS, new PendingDuplicateIds(), null, () -> {
            throw new AssertionError("a window was made");
        });

        assertThat(ids.getMap()).isEmpty();
    }
}
