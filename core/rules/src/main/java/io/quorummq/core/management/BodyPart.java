/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.nio.ByteBuffer;

/**
 * A range of the bytes of a message's body.
 *
 * @param size the number of bytes in the whole body
 */
public record BodyPart(long size, Encoding encoding, ByteBuffer data) {
    /** What the bytes are. */
    public enum Encoding {
        /** Text in UTF-8. */
        TEXT,
        /** Bytes that are no text. */
        BASE64,
        /** The JSON form of a map or a stream, or a serialized object. */
        OTHER
    }
}
