/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import java.util.BitSet;

/**
 * Metadata about a fully consumed page that is retained for rewinding its queue.
 *
 * @param recordId the ID of the journal record
 * @param queueId the ID of the queue that the messages belong to
 * @param number the page number
 * @param messages the number of messages on the page that can be replayed
 * @param bytes the total size of the replayable messages
 * @param first when the oldest replayable message was produced, in milliseconds on the cluster clock
 * @param last when the newest replayable message was produced
 * @param firstId the lowest ID of a replayable message; messages stored later have higher IDs
 * @param lastId the highest ID of a replayable message
 * @param hasTransactions whether any replayable message was sent in a transaction
 * @param gone the numbers of the messages that cannot be replayed because they were never committed, are not for
 *     this queue, or were moved to a bucket
 */
record RetainedPage(
        long recordId,
        long queueId,
        long number,
        int messages,
        long bytes,
        long first,
        long last,
        long firstId,
        long lastId,
        boolean hasTransactions,
        BitSet gone) {
    RetainedPage withRecord(long id) {
        return new RetainedPage(
                id, queueId, number, messages, bytes, first, last, firstId, lastId, hasTransactions, gone);
    }
}
