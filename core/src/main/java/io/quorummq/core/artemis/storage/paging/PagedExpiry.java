/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;

/** Checks the expiry of a message without reading an evicted one from its page only to look at its expiration time. */
public final class PagedExpiry {
    private PagedExpiry() {}

    public static boolean isExpired(MessageReference ref, long nowMillis) {
        return !(ref instanceof PagedReference paged
                        && paged.getPagedMessage() instanceof EvictableMessage message
                        && message.isEvictedAndUnexpired(nowMillis))
                && ref.getMessage().isExpired();
    }
}
