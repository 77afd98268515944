/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Map;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.Uncheck;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/** Writes a protobuf message, field by field. */
final class ProtoWriter {
    private static final int BUFFER_BYTES = 64;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CodedOutputStream fields = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);

    ProtoWriter number(int field, long value) {
        return write(() -> fields.writeInt64(field, value));
    }

    /** Writes a member of a reply as a numeric field. Replies hold ids as strings. */
    ProtoWriter number(int field, Map<String, Object> members, String name) {
        return number(field, Long.parseUnsignedLong(String.valueOf(members.get(name))));
    }

    ProtoWriter text(int field, String value) {
        return write(() -> fields.writeByteArray(field, value.getBytes(UTF_8)));
    }

    ProtoWriter message(int field, ProtoWriter value) {
        return write(() -> fields.writeByteArray(field, value.toBytes()));
    }

    byte[] toBytes() {
        write(fields::flush);
        return bytes.toByteArray();
    }

    private ProtoWriter write(IORunnable step) {
        Uncheck.run(step);
        return this;
    }
}
