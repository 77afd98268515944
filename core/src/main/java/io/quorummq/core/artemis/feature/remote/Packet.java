/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.BinaryFormat;
import java.util.ArrayList;
import java.util.List;

/**
 * One request between two shards.
 *
 * @param source the shard that sends it
 * @param id the link, or the transaction for a kind that belongs to no link
 */
@SuppressWarnings("EnumOrdinal") // Kind documents that its order is sent.
record Packet(Kind kind, int source, long id, List<byte[]> frames) {
    private static final int HEADER_BYTES = 32;

    /** The kinds are sent by ordinal, so new ones must be added at the end. */
    enum Kind {
        /** The first packet of a link. It replaces the link with a lower ID that the source had opened. */
        OPEN,
        TO_OWNER,
        TO_PROXY,
        /** Reports that the connection's shard has discarded the link. */
        PROXY_CLOSED,
        /** Reports that the owner has discarded the link. */
        OWNER_CLOSED,
        /** Asks the coordinator for the outcome of a transaction. */
        INQUIRE,
        /** Tells an owner to commit its branch. The response confirms that this is durable. */
        COMMIT,
        /** Asks an owner how an operator has ended its branch, if one has. */
        HEURISTIC
    }

    Packet(Kind kind, int source, long id) {
        this(kind, source, id, List.of());
    }

    byte[] bytes() {
        var size = HEADER_BYTES;
        for (var frame : frames) {
            size += Integer.BYTES + frame.length;
        }
        return BinaryFormat.write(size, out -> {
            out.writeByte(kind.ordinal());
            out.writeInt(source);
            out.writeLong(id);
            for (var frame : frames) {
                BinaryFormat.writeBytes(out, frame);
            }
        });
    }

    static Packet parse(byte[] bytes) {
        return BinaryFormat.read(bytes, in -> {
            var packet = new Packet(Kind.values()[in.readByte()], in.readInt(), in.readLong(), new ArrayList<>());
            while (in.available() > 0) {
                packet.frames().add(BinaryFormat.readBytes(in));
            }
            return packet;
        });
    }
}
