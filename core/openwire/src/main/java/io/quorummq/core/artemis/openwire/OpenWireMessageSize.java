/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.OpenWire;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.command.Message;

/**
 * Hides the size of a detached body while Artemis converts its OpenWire message. Artemis would allocate an unused buffer of
 * that size, but needs it afterward to reopen the producer's window.
 */
final class OpenWireMessageSize {
    /** Both sides are weak, because a send can fail before it is routed, and a message refers to its body. */
    private static final Map<Object, Hidden> BY_BODY = Collections.synchronizedMap(new WeakHashMap<>());

    private OpenWireMessageSize() {}

    /** Must be called before the content is removed. The message then computes its size again. */
    static void hide(Message message, byte[] body) {
        BY_BODY.put(body, new Hidden(new WeakReference<>(message), message.getSize()));
        OpenWireFields.MESSAGE_SIZE.set(message, 0);
    }

    /** Restores the size of the message from which this one was converted, if its body was detached. */
    static void restore(org.apache.activemq.artemis.api.core.Message converted) {
        var body = converted.getObjectProperty(OpenWire.RAW_BODY);
        var hidden = body == null ? null : BY_BODY.remove(body);
        var message = hidden == null ? null : hidden.message().get();
        if (hidden != null && message != null) {
            OpenWireFields.MESSAGE_SIZE.set(message, hidden.size());
        }
    }

    private record Hidden(WeakReference<Message> message, int size) {}
}
