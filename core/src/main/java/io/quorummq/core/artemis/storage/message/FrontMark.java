/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.convert.InternalProperties;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * Marks the edited copy of the first message of a group. It is never paged, and enters its queue at the front, so that the rest of
 * its group cannot overtake it. The mark names the storage ID, so later copies do not inherit it.
 */
public final class FrontMark {
    static final SimpleString PROPERTY = SimpleString.of(InternalProperties.PREFIX + "FRONT");

    private FrontMark() {}

    public static void set(Message message) {
        message.putExtraBytesProperty(PROPERTY, idOf(message));
    }

    public static boolean isOn(Message message) {
        var mark = MessageIds.bytes(message, PROPERTY);
        return mark.length > 0 && Arrays.equals(mark, idOf(message));
    }

    private static byte[] idOf(Message message) {
        return ByteBuffer.allocate(Long.BYTES).putLong(message.getMessageID()).array();
    }
}
