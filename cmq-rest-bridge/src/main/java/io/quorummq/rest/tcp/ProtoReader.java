/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.CmqError;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Parses a protobuf message and gives access to its fields by number. Missing fields read as 0 or empty. Malformed
 * input is rejected with error 4000/10420.
 */
final class ProtoReader {
    private static final int FIELDS_MAX = 1000;

    private final Map<Integer, List<Long>> numbers = new HashMap<>();
    private final Map<Integer, List<ByteBuffer>> parts = new HashMap<>();

    ProtoReader(ByteBuffer bytes) {
        for (var fields = 0; bytes.hasRemaining(); fields++) {
            require(fields < FIELDS_MAX);
            var key = varint(bytes);
            var field = (int) (key >>> 3);
            switch ((int) (key & 7)) {
                case 0 ->
                    numbers.computeIfAbsent(field, first -> new ArrayList<>()).add(varint(bytes));
                case 1 -> take(bytes, Long.BYTES);
                case 2 ->
                    parts.computeIfAbsent(field, first -> new ArrayList<>()).add(take(bytes, varint(bytes)));
                case 5 -> take(bytes, Integer.BYTES);
                default -> require(false);
            }
        }
    }

    List<Long> numbers(int field) {
        return numbers.getOrDefault(field, List.of());
    }

    long number(int field) {
        return numbers(field).stream().reduce(0L, (earlier, last) -> last);
    }

    List<String> texts(int field) {
        return partsOf(field).map(ProtoReader::decoded).toList();
    }

    String text(int field) {
        return texts(field).stream().reduce("", (earlier, last) -> last);
    }

    List<ProtoReader> messages(int field) {
        return partsOf(field).map(ProtoReader::new).toList();
    }

    ProtoReader message(int field) {
        return new ProtoReader(partsOf(field).reduce(ByteBuffer.allocate(0), (earlier, last) -> last));
    }

    private Stream<ByteBuffer> partsOf(int field) {
        return parts.getOrDefault(field, List.of()).stream().map(ByteBuffer::duplicate);
    }

    private static String decoded(ByteBuffer text) {
        try {
            return UTF_8.newDecoder().decode(text).toString();
        } catch (CharacterCodingException e) {
            throw CmqError.CANNOT_PARSE.because("text", text.limit() + " bytes", "UTF-8");
        }
    }

    private static ByteBuffer take(ByteBuffer bytes, long length) {
        require(length >= 0 && length <= bytes.remaining());
        var part = bytes.slice(bytes.position(), (int) length);
        bytes.position(bytes.position() + (int) length);
        return part;
    }

    private static long varint(ByteBuffer bytes) {
        var value = 0L;
        for (var shift = 0; ; shift += 7) {
            require(shift < Long.SIZE && bytes.hasRemaining());
            var next = bytes.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw CmqError.CANNOT_PARSE.naming("frame");
        }
    }
}
