/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.List;

/** One page of a queue listing, with the total number of matching queues. */
public record QueueListing(long totalCount, List<QueueEntry> queues) {
    /** Copies the list of queues. */
    public QueueListing {
        queues = List.copyOf(queues);
    }
}
