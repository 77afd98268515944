/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

/** A queue that keeps more state for its messages than Artemis does, which counts against its read-ahead. */
public interface ReadAheadOverhead {
    /** Returns the size of the additional state as a number of message references. Must not lock the queue. */
    long additionalReferences();
}
