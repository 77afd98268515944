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
 * Events that are stored together. Format 1: that number in a byte, the length of the rest, the first and last time, how many events
 * there are and how many were dropped, the sorted hash codes of their names and ids after their number, and the events in zlib.
 */
public final class TraceBlock {
    /** No block has more. */
    public static final int EVENTS_MAX = 4096;

    private static final byte FORMAT = 1;
    private static final int FRAME_BYTES = 1 + Integer.BYTES;
    private static final List<Stage> STAGES = List.of(Stage.values());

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

    /** The stored form of at least one event, before which so many were dropped, the first at that time. */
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

    /** Those of a segment, without a last one that a crash cut off, and without those of later formats. */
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

    /** False if no event has this name of a destination or id of a message. */
    boolean mayName(String key) {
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
                        new Destination(in.readUTF(), in.readBoolean()),
                        in.readUTF(),
                        new TracedMessage(in.readLong(), in.readUTF(), in.readLong(), ""),
                        in.readUTF(),
                        in.readUTF()));
            }
        }
        return events;
    }
}
