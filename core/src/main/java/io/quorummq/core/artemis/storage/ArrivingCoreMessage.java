/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.extension.DiscardedBody;
import io.quorummq.core.artemis.storage.upload.Upload;
import io.quorummq.core.reflect.Proxies;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.client.impl.ClientLargeMessageInternal;
import org.apache.activemq.artemis.core.server.LargeServerMessage;

/**
 * Stands between a large core message and the code in Artemis that receives its chunks. The class of the message is final, so
 * that code gets a proxy. Only the message itself is routed.
 */
final class ArrivingCoreMessage {
    private ArrivingCoreMessage() {}

    /** Returns what is to receive the chunks of a new message with the given head. */
    static LargeServerMessage of(Message head, LargeServerMessage message) {
        var upload = Upload.beginExpected(head, message);
        if (upload != null) {
            return uploaded(message, upload);
        }
        return head instanceof ClientLargeMessageInternal ? fetched(message) : message;
    }

    /** A client learns of an error only after its last chunk, so those that follow a rejection are discarded. */
    private static LargeServerMessage uploaded(LargeServerMessage message, Upload upload) {
        return Proxies.of(LargeServerMessage.class, (proxy, method, arguments) -> {
            if (method.getName().equals("addBytes") && arguments[0] instanceof byte[] chunk) {
                upload.append(chunk.length, () -> message.addBytes(chunk));
                return null;
            }
            if (method.getName().equals("releaseResources")) {
                finish(message, upload);
            } else if (method.getName().equals("deleteFile")) {
                upload.abandon("its session has closed");
            }
            return Proxies.forward(method, message, arguments);
        });
    }

    private static void finish(LargeServerMessage message, Upload upload) {
        var rejection = upload.finish();
        if (rejection != null) {
            DiscardedBody.mark(message.toMessage(), rejection);
            // Artemis would replace an embedded AMQP message by one without the mark.
            message.toMessage().toCore().setType(Message.DEFAULT_TYPE);
        }
    }

    /** Core federation routes a copy of what it has fetched, and never deletes the original. So that is the copy. */
    private static LargeServerMessage fetched(LargeServerMessage message) {
        var original = Proxies.of(
                Message.class,
                (proxy, method, arguments) -> method.getName().equals("copy")
                        ? message.toMessage()
                        : Proxies.forward(method, message.toMessage(), arguments));
        return Proxies.of(
                LargeServerMessage.class,
                (proxy, method, arguments) ->
                        method.getName().equals("toMessage") ? original : Proxies.forward(method, message, arguments));
    }
}
