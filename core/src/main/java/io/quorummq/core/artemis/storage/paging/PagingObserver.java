/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A queue that is told about the messages that reach or leave its pages without passing through its memory. */
public interface PagingObserver {
    /** Reports the messages that were on the pages when the engine started. */
    void foundOnPages(long messages);

    /** Reports a message that is being written to a page, and that counts once its transaction commits. */
    void paged(long messageId, @Nullable Transaction tx);

    /** Reports an acknowledgement that had no transaction, but lowers the count of the pages only when this one commits. */
    void storingAcknowledgement(Transaction tx);

    /** Reports an acknowledgement from the source of a mirror, which Artemis applies directly to a page. */
    void acknowledgedByMirror(Transaction tx);
}
