/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A block of trace events that are stored together. Format 1 consists of the format number in one byte, the length of
 * the rest, the first and last timestamps, the number of events, the number of dropped events, the count and the sorted
 * hash codes of the destination names and message IDs, and the zlib-compressed events.
 */
public final class TraceBlock {
    /** The maximum number of events in a block. */
    public static final int EVENTS_MAX = 4096;

    private static final byte FORMAT = 1;
    private static final int FRAME_BYTES = 1 + Integer.BYTES;
    private static final List<TraceStage> STAGES = List.of(TraceStage.values());

    private final long first;
    private final long last;
    private final int count;
    private final long dropped;
    private final int[] keys;
    private final ByteBuffer packed;

    private TraceBlock(ByteBuffer bytes) {
        first = bytes.getLong();
        last = bytes.getLong();
        count = bytes.getInt();
        dropped = bytes.getLong();
        keys = new int[bytes.getInt()];
        Arrays.setAll(keys, n -> bytes.getInt());
        packed = bytes.slice();
    }

    /**
     * Encodes a block of at least one event, together with the number of events that were dropped before it and the
     * time of the first dropped event.
     */
    public static ByteBuffer encode(List<TraceEvent> events, long dropped, long droppedSince) throws IOException {
        var times = events.stream().mapToLong(TraceEvent::time).summaryStatistics();
        var keys = keysOf(events);
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(FORMAT);
        out.writeInt(0);
        out.writeLong(dropped == 0 ? times.getMin() : Math.min(droppedSince, times.getMin()));
        out.writeLong(times.getMax());
        out.writeInt(events.size());
        out.writeLong(dropped);
        out.writeInt(keys.length);
        for (var key : keys) {
            out.writeInt(key);
        }
        pack(events, bytes);
        return ByteBuffer.wrap(bytes.toByteArray()).putInt(1, bytes.size() - FRAME_BYTES);
    }

    private static int[] keysOf(List<TraceEvent> events) {
        var keys = IntStream.builder();
        for (var event : events) {
            keys.add(event.destination().name().hashCode())
                    .add(Long.toString(event.message().id()).hashCode())
                    .add(event.message().sentId().hashCode());
        }
        return keys.build().sorted().distinct().toArray();
    }

    private static void pack(List<TraceEvent> events, OutputStream to) throws IOException {
        var deflater = new Deflater(Deflater.BEST_SPEED);
        try (var out = new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(to, deflater)))) {
            for (var event : events) {
                out.writeLong(event.time());
                out.writeByte(STAGES.indexOf(event.stage()));
                out.writeUTF(event.destination().name());
                out.writeBoolean(event.destination().isTopic());
                out.writeUTF(event.subscription());
                out.writeLong(event.message().id());
                out.writeUTF(event.message().sentId());
                out.writeLong(event.message().produced());
                out.writeUTF(event.client());
                out.writeUTF(event.detail());
            }
        } finally {
            deflater.end();
        }
    }

    /** Returns the blocks of a segment, skipping blocks in newer formats and a final block that a crash truncated. */
    static List<TraceBlock> allOf(ByteBuffer segment) {
        var blocks = new ArrayList<TraceBlock>();
        while (segment.remaining() >= FRAME_BYTES) {
            var format = segment.get();
            var length = segment.getInt();
            if (length <= 0 || length > segment.remaining()) {
                break;
            }
            if (format == FORMAT) {
                blocks.add(new TraceBlock(segment.slice(segment.position(), length)));
            }
            segment.position(segment.position() + length);
        }
        return blocks;
    }

    int count() {
        return count;
    }

    long dropped() {
        return dropped;
    }

    boolean overlaps(long from, long to) {
        return first <= to && last >= from;
    }

    /** Returns false if no event in the block has this destination name or message ID. False positives are possible. */
    boolean mayContain(String key) {
        return Arrays.binarySearch(keys, key.hashCode()) >= 0;
    }

    List<TraceEvent> events() throws IOException {
        var bytes = new byte[packed.remaining()];
        packed.get(0, bytes);
        var events = new ArrayList<TraceEvent>(count);
        try (var in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes))))) {
            while (events.size() < count) {
                events.add(new TraceEvent(
                        in.readLong(),
                        STAGES.get(in.readByte()),
                        new TraceDestination(in.readUTF(), in.readBoolean()),
                        in.readUTF(),
                        new TracedMessage(in.readLong(), in.readUTF(), in.readLong()),
                        in.readUTF(),
                        in.readUTF()));
            }
        }
        return events;
    }
}
