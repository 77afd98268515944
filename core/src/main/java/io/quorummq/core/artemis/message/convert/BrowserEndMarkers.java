/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Delays the end-of-queue marker for the browsers of a core client until all messages have been sent. A client with an
 * empty buffer requests a forced delivery and treats the resulting marker as the end of the queue. Credit that it
 * returned earlier can arrive after that request, so Artemis would send the marker while messages are still waiting for
 * credit.
 */
public final class BrowserEndMarkers {
    /** Keys are weak, so closed consumers are removed automatically. */
    private final Map<ServerConsumer, Browser> browsers = Collections.synchronizedMap(new WeakHashMap<>());

    /** The state of one browser. Accessed only on the queue's executor. */
    private static final class Browser {
        private boolean isAtEnd;
        private Optional<MessageReference> marker = Optional.empty();
    }

    /** Tells Artemis' marker from a stored message to which its producer gave the same property. */
    public static boolean isMarker(Message message) {
        return message instanceof ICoreMessage
                && message.containsProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE)
                && !message.isDurable()
                && message.getRefCount() == 0
                && message.getTimestamp() == 0;
    }

    /** Records that a message is available for the consumer, even if it has to wait for credit. */
    void offered(ServerConsumer consumer) {
        if (consumer.isBrowseOnly()) {
            of(consumer).isAtEnd = false;
        }
    }

    /** Holds back the message and returns true if it is a premature end marker. */
    boolean holdIfPremature(ServerConsumer consumer, MessageReference ref) {
        if (!consumer.isBrowseOnly() || of(consumer).isAtEnd || !isMarker(ref.getMessage())) {
            return false;
        }
        of(consumer).marker = Optional.of(ref);
        return true;
    }

    /** Records that the browser has received all messages, and returns the marker that was held back, if any. */
    Optional<MessageReference> onEndReached(ServerConsumer consumer) {
        var browser = of(consumer);
        var marker = browser.marker;
        browser.isAtEnd = true;
        browser.marker = Optional.empty();
        return marker;
    }

    private Browser of(ServerConsumer consumer) {
        return browsers.computeIfAbsent(consumer, ignored -> new Browser());
    }
}
