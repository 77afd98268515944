/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads the records that shards store for each other and send to each other. Each begins with the version of its format. */
public final class BinaryFormat {
    private static final byte VERSION = 1;

    private BinaryFormat() {}

    public static byte[] write(int expectedBytes, Encoder fields) {
        var bytes = new ByteArrayOutputStream(expectedBytes);
        try {
            write(bytes, fields);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static void write(OutputStream out, Encoder fields) throws IOException {
        out.write(VERSION);
        fields.encode(new DataOutputStream(out));
    }

    /** Reads a record, or throws {@link IllegalArgumentException} if it is malformed or of a later version. */
    public static <T> T read(byte[] bytes, Decoder<T> fields) {
        try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            var version = in.readByte();
            if (version != VERSION) {
                throw new IllegalArgumentException(
                        "unsupported forwarding record version " + version + "; supported: " + VERSION);
            }
            return fields.decode(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed forwarding record of " + bytes.length + " bytes", e);
        }
    }

    public static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static byte[] readBytes(DataInputStream in) throws IOException {
        var bytes = new byte[readCount(in)];
        in.readFully(bytes);
        return bytes;
    }

    public static void writeIds(DataOutputStream out, List<Long> ids) throws IOException {
        out.writeInt(ids.size());
        for (var id : ids) {
            out.writeLong(id);
        }
    }

    public static List<Long> readIds(DataInputStream in) throws IOException {
        var ids = new ArrayList<Long>();
        for (var left = readCount(in); left > 0; left--) {
            ids.add(in.readLong());
        }
        return ids;
    }

    public static int readCount(DataInputStream in) throws IOException {
        var count = in.readInt();
        if (count < 0 || count > in.available()) {
            throw new IOException("invalid length " + count + " with " + in.available() + " bytes left");
        }
        return count;
    }

    /** Writes the fields of a record. */
    public interface Encoder {
        void encode(DataOutputStream out) throws IOException;
    }

    /** Reads the fields of a record. */
    public interface Decoder<T> {
        T decode(DataInputStream in) throws IOException;
    }
}
