/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.SnapshotImport.Block;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The requests that the target of a snapshot transfer sends to the source, and their encoding: one byte for the request
 * type, the shard, the target's member id, and then the request's arguments. A new release must understand an old one
 * during a rolling upgrade, so requests may be added but never changed.
 */
enum SnapshotCall {
    /**
     * Takes the lowest acceptable index. The response holds the term, the index, the manifest length and the
     * configuration.
     */
    BEGIN(1),
    /** Takes an offset. The response holds a part of the manifest. */
    MANIFEST(2),
    /**
     * Takes a block count, followed by the file, number and length of each block. The response holds the length and
     * bytes of each block.
     */
    BLOCKS(3),
    /** Takes no arguments and renews the lease. */
    RENEW(4),
    /** Takes no arguments. The response holds the index that replay must pass. */
    END(5),
    /** Takes an index, after which the source is asked to retain its log. */
    HOLD(6),
    /** Takes no arguments. The response holds a {@link RetainedLog}. */
    RETAINED_LOG(7);

    /** The maximum bytes of blocks or of a manifest in one response. A single larger block is still sent. */
    static final int BATCH_BYTES_MAX = 1 << 20;

    static final int BATCH_BLOCKS_MAX = 4096;

    /** The maximum size of a response: a full batch plus one more block of the largest size. */
    static final int ANSWER_BYTES_MAX = 2 * BATCH_BYTES_MAX + BATCH_BLOCKS_MAX * Integer.BYTES;

    private static final int BLOCK_REQUEST_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private final byte code;

    SnapshotCall(int code) {
        this.code = (byte) code;
    }

    /** Returns the name of the peer service. Each shard has its own. */
    static String service(String shard) {
        return "snapshot-" + shard;
    }

    static SnapshotCall of(byte code) {
        for (var call : values()) {
            if (call.code == code) {
                return call;
            }
        }
        throw new IllegalArgumentException("unknown snapshot request type " + code);
    }

    byte[] request(String shard, UUID target) {
        return request(shard, target, 0, rest -> {});
    }

    byte[] request(String shard, UUID target, long argument) {
        return request(shard, target, Long.BYTES, rest -> rest.putLong(argument));
    }

    byte[] offsetRequest(String shard, UUID target, int offset) {
        return request(shard, target, Integer.BYTES, rest -> rest.putInt(offset));
    }

    static byte[] blocksRequest(String shard, UUID target, List<Block> blocks) {
        return BLOCKS.request(shard, target, Integer.BYTES + blocks.size() * BLOCK_REQUEST_BYTES, rest -> {
            rest.putInt(blocks.size());
            for (var block : blocks) {
                rest.putLong(block.file().value()).putInt(block.number()).putInt(block.length());
            }
        });
    }

    private byte[] request(String shard, UUID target, int restBytes, Consumer<ByteBuffer> rest) {
        var name = shard.getBytes(StandardCharsets.UTF_8);
        var request = ByteBuffer.allocate(2 + name.length + 2 * Long.BYTES + restBytes)
                .put(code)
                .put((byte) name.length)
                .put(name)
                .putLong(target.getMostSignificantBits())
                .putLong(target.getLeastSignificantBits());
        rest.accept(request);
        return request.array();
    }

    static String text(ByteBuffer in) {
        var bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static UUID uuid(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    static List<Block> blocks(ByteBuffer in) {
        var count = in.getInt();
        if (count < 0 || count > BATCH_BLOCKS_MAX) {
            throw new IllegalArgumentException(
                    "a snapshot request asks for " + count + " blocks at once; allowed: " + BATCH_BLOCKS_MAX);
        }
        var blocks = new ArrayList<Block>(count);
        for (var i = 0; i < count; i++) {
            var block = new Block(new FileId(in.getLong()), in.getInt(), in.getInt());
            if (block.number() < 0 || block.length() < 0 || block.length() > BATCH_BYTES_MAX) {
                throw new IllegalArgumentException("malformed snapshot request: " + block
                        + " has a negative number or a length outside 0 to " + BATCH_BYTES_MAX);
            }
            blocks.add(block);
        }
        return blocks;
    }

    static long answerBytes(List<Block> blocks) {
        return blocks.stream()
                .mapToLong(block -> Integer.BYTES + block.length())
                .sum();
    }
}
