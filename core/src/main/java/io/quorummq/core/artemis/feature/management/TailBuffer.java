/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of one watched queue or topic, which all its viewers share. Each message has the next position,
 * so a viewer sees from the positions how many it has missed. Thread-safe, and no method takes long.
 */
final class TailBuffer {
    private static final Pattern CURSOR = Pattern.compile("([0-9a-f-]{36})_([0-9]{1,18})");

    private final String id = UUID.randomUUID().toString();
    private final LongSupplier bytesMax;
    private final TreeMap<Long, TailedMessage> messages = new TreeMap<>();
    private final Set<Runnable> waiting = new HashSet<>();
    private long end;
    private long bytes;

    /** The messages that were kept from some position on, and the position that follows them. */
    record Slice(List<Map.Entry<Long, TailedMessage>> messages, long end) {}

    TailBuffer(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a committed message, or only counts one that could not be kept, and drops the oldest ones. */
    void add(@Nullable TailedMessage message) {
        List<Runnable> woken;
        synchronized (this) {
            if (message != null && message.bytes() <= bytesMax.getAsLong()) {
                messages.put(end, message);
                bytes += message.bytes();
                trim();
            }
            end++;
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        woken.forEach(Runnable::run);
    }

    synchronized void trim() {
        while (bytes > bytesMax.getAsLong()) {
            bytes -= messages.pollFirstEntry().getValue().bytes();
        }
    }

    synchronized Slice read(long position, int messagesMax) {
        var found = new ArrayList<Map.Entry<Long, TailedMessage>>();
        for (var entry : messages.tailMap(position).entrySet()) {
            if (found.size() == messagesMax) {
                return new Slice(found, entry.getKey());
            }
            found.add(Map.entry(entry.getKey(), entry.getValue()));
        }
        return new Slice(found, end);
    }

    /** Runs the task once, when a message has had the position. It may run on a sender's thread. */
    void whenReached(long position, Runnable task) {
        synchronized (this) {
            if (position == end) {
                waiting.add(task);
                return;
            }
        }
        task.run();
    }

    synchronized void stopWaiting(Runnable task) {
        waiting.remove(task);
    }

    synchronized String cursorAtEnd() {
        return cursorAt(end);
    }

    String cursorAt(long position) {
        return id + "_" + position;
    }

    /** Returns the position of a cursor, unless it is empty or belongs to another buffer. */
    synchronized OptionalLong positionOf(String cursor) {
        var parts = CURSOR.matcher(cursor);
        return parts.matches() && parts.group(1).equals(id)
                ? OptionalLong.of(Math.min(end, Long.parseLong(parts.group(2))))
                : OptionalLong.empty();
    }

    static void check(String cursor) {
        if (!cursor.isEmpty() && !CURSOR.matcher(cursor).matches()) {
            throw CmqError.PARAMETERS_ERROR.because("cursor", cursor, "the nextCursor of the previous response");
        }
    }
}
