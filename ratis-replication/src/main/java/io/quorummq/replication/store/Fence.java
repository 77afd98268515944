/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * Decides which log entry may be applied next. A broker is activated at most once per term and numbers its entries from
 * 1. An entry that is appended in a later term than it was written for, or that follows a gap, must not modify the
 * files on any replica.
 */
sealed interface Fence {
    /** Returns the last term that wrote entries. */
    long term();

    /** Returns the last sequence number that was accepted in that term. */
    long sequence();

    boolean closed();

    /** Decides whether to accept an entry, given the term under which it appears in the log. */
    FenceDecision evaluate(long logTerm, Entry entry);

    /** Returns a fence that accepts no more entries of this term. */
    default Fence close() {
        return new Closed(term(), sequence());
    }

    /** The state of the fence after an entry, and whether the entry was accepted. */
    record FenceDecision(Fence next, ApplyResult result) {
        static FenceDecision pass(Fence next) {
            return new FenceDecision(next, ApplyResult.APPLIED);
        }

        static FenceDecision reject(Fence next, ApplyResult.Reason reason, long logTerm, Entry entry, Fence before) {
            return new FenceDecision(
                    next,
                    new ApplyResult.Dropped(
                            reason,
                            "entry " + entry.sequence() + " of term " + entry.term() + " found in term " + logTerm
                                    + " of the log, after entry " + before.sequence() + " of term " + before.term()));
        }
    }

    /** The state in which the term's entries have arrived without a gap so far. */
    record Open(long term, long sequence) implements Fence {
        @Override
        public boolean closed() {
            return false;
        }

        @Override
        public FenceDecision evaluate(long logTerm, Entry entry) {
            if (entry.term() != logTerm || entry.term() < term) {
                return FenceDecision.reject(this, ApplyResult.Reason.STALE, logTerm, entry, this);
            }
            if (entry.term() > term) {
                return new Open(entry.term(), 0).evaluate(logTerm, entry);
            }
            if (entry.sequence() == sequence + 1) {
                return FenceDecision.pass(new Open(term, sequence + 1));
            }
            if (entry.sequence() <= sequence) {
                return FenceDecision.reject(this, ApplyResult.Reason.REPEATED, logTerm, entry, this);
            }
            return FenceDecision.reject(close(), ApplyResult.Reason.GAP, logTerm, entry, this);
        }
    }

    /** The state in which an entry of the term is missing. All later entries are dropped until a new term begins. */
    record Closed(long term, long sequence) implements Fence {
        @Override
        public boolean closed() {
            return true;
        }

        @Override
        public FenceDecision evaluate(long logTerm, Entry entry) {
            if (entry.term() != logTerm || entry.term() < term) {
                return FenceDecision.reject(this, ApplyResult.Reason.STALE, logTerm, entry, this);
            }
            if (entry.term() > term) {
                return new Open(entry.term(), 0).evaluate(logTerm, entry);
            }
            return FenceDecision.reject(this, ApplyResult.Reason.CLOSED, logTerm, entry, this);
        }
    }
}
