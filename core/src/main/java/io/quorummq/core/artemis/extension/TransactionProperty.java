/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

/** The properties that the engine attaches to Artemis' transactions. They are listed here so that no two share an index. */
public enum TransactionProperty {
    TARGET_QUEUES,
    OPEN_TRANSACTION,
    PAGED_ADDRESSES,
    HAS_ROUTED_COPY,
    PENDING_COUNTS,
    XA_TENANT,
    SPLIT_BRANCH,
    HOP_COUNT,
    HELD_ACKNOWLEDGEMENTS,
    REMOTE_ACKS,
    REMOTE_BRANCHES,
    REMOTE_DUPLICATE_IDS,
    HAS_SEND_WITHOUT_ID,
    IS_POSTPONED,
    DEAD_LETTER_SOURCE,
    /** The transaction is of limited size and runs on a paging thread, which must not wait for page writes. */
    ON_PAGING_THREAD;

    /** Artemis numbers its own properties from 1. */
    private static final int FIRST_INDEX = 1100;

    /** Returns the index, which is never stored. */
    @SuppressWarnings("EnumOrdinal")
    public int index() {
        return FIRST_INDEX + ordinal();
    }
}
