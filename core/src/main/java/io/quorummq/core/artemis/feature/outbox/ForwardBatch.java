/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.tenant.TenantName;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The request with which an outbox sends its first messages to the owner of their address.
 *
 * @param source the shard of the outbox
 * @param floor a sequence number below which none of the source's outboxes will send again
 * @param sentMillis the time on the source's clock when it sent this request
 */
record ForwardBatch(
        int source,
        TenantName tenant,
        String address,
        long sequence,
        long floor,
        long sentMillis,
        List<Entry> entries) {
    private static final int HEADER_BYTES = 256;

    byte[] bytes() {
        var size = entries.stream()
                .mapToInt(entry -> Long.BYTES + Integer.BYTES + entry.envelope().length)
                .sum();
        return BinaryFormat.write(HEADER_BYTES + size, out -> {
            out.writeInt(source);
            out.writeUTF(tenant.value());
            out.writeUTF(address);
            out.writeLong(sequence);
            out.writeLong(floor);
            out.writeLong(sentMillis);
            out.writeInt(entries.size());
            for (var entry : entries) {
                out.writeLong(entry.id());
                BinaryFormat.writeBytes(out, entry.envelope());
            }
        });
    }

    static ForwardBatch parse(byte[] bytes) {
        return BinaryFormat.read(
                bytes,
                in -> new ForwardBatch(
                        in.readInt(),
                        new TenantName(in.readUTF()),
                        in.readUTF(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        readEntries(in)));
    }

    private static List<Entry> readEntries(DataInputStream in) throws IOException {
        var entries = new ArrayList<Entry>();
        for (var left = BinaryFormat.readCount(in); left > 0; left--) {
            entries.add(new Entry(in.readLong(), BinaryFormat.readBytes(in)));
        }
        return entries;
    }

    /** One message, with its id in the outbox. */
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared, and an envelope is too large to copy.
    record Entry(long id, byte[] envelope) {}
}
