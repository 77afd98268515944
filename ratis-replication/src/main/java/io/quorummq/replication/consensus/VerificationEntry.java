/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.nio.ByteBuffer;

/**
 * A Raft log entry at which every replica hashes its whole state. The entry changes nothing, so it needs no sequence
 * number within a term and is not subject to fencing.
 */
final class VerificationEntry {
    /**
     * The first byte of the entry. No version of a file entry starts with it, so a release that does not know this
     * entry rejects it as an unknown version.
     */
    private static final byte KIND = 'V';

    private VerificationEntry() {}

    static ByteBuffer encode() {
        return ByteBuffer.wrap(new byte[] {KIND});
    }

    static boolean is(ByteBuffer entry) {
        return entry.remaining() == 1 && entry.get(entry.position()) == KIND;
    }
}
