/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.api.core.Message;

/**
 * Hides the size of a detached body while Artemis converts its OpenWire message. Artemis would allocate an unused buffer of
 * that size, but needs it afterward to reopen the producer's window.
 */
public final class OpenWireMessageSize {
    /** Both sides are weak, because a send can fail before it is routed, and a message refers to its body. */
    private static final Map<Object, Hidden> BY_BODY = Collections.synchronizedMap(new WeakHashMap<>());

    private OpenWireMessageSize() {}

    /** Must be called before the content is removed. The message then computes its size again. */
    public static void hide(Object message, byte[] body) throws ReflectiveOperationException {
        BY_BODY.put(body, new Hidden(new WeakReference<>(message), (int) OpenWire.call(message, "getSize")));
        ArtemisFields.CLASSIC_MESSAGE_SIZE.orElseThrow().set(message, 0);
    }

    /** Restores the size of the message from which this one was converted, if its body was detached. */
    public static void restore(Message converted) {
        var body = converted.getObjectProperty(OpenWire.RAW_BODY);
        var hidden = body == null ? null : BY_BODY.remove(body);
        var message = hidden == null ? null : hidden.message().get();
        if (hidden != null && message != null) {
            ArtemisFields.CLASSIC_MESSAGE_SIZE.orElseThrow().set(message, hidden.size());
        }
    }

    private record Hidden(WeakReference<Object> message, int size) {}
}
