/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.util.List;

/**
 * The owner's response to a batch.
 *
 * @param sequence the batch's number, or a higher one if the owner has moved past that number and stored nothing
 * @param ids the messages that the owner has stored, dead-lettered or recognized as duplicates under this number
 * @param obstacle why the next message of the batch has to wait, or an empty string
 */
record BatchReceipt(long sequence, List<Long> ids, String obstacle) {
    byte[] bytes() {
        return BinaryFormat.write(Long.BYTES * (ids.size() + 2), out -> {
            out.writeLong(sequence);
            BinaryFormat.writeIds(out, ids);
            out.writeUTF(obstacle);
        });
    }

    static BatchReceipt parse(byte[] bytes) {
        return BinaryFormat.read(bytes, in -> new BatchReceipt(in.readLong(), BinaryFormat.readIds(in), in.readUTF()));
    }
}
