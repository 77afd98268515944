/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.convert;

import io.quorummq.core.artemis.message.OpenWire;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.UUID;
import org.apache.activemq.artemis.utils.UUIDGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The ids of requests that clients of one protocol sent and those of another got. A core client can show an id of 16 bytes alone, one
 * of ActiveMQ Classic a text that ends with numbers, so they get one that stands for the sender's; in the answer the sender's own takes
 * its place again.
 */
public final class RequestIds implements ActiveMQServerMessagePlugin {
    /** Some hundred bytes each. */
    private static final int REMEMBERED_MAX = 50_000;

    /** A client chooses its ids, so their length needs a limit too. */
    private static final int ID_CHARACTERS_MAX = 256;

    private static final String PREFIX = "ID:";
    private static final SimpleString CLASSIC_ID = SimpleString.of(OpenWire.MESSAGE_ID);
    /** Stands between the id of the node and the number of the message, in what a client of ActiveMQ Classic is shown. */
    private static final String NUMBERED = ":-1:-1:";

    private final Map<String, String> senders = Collections.synchronizedMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
            return size() > REMEMBERED_MAX;
        }
    });

    /** Gives the converted form of a message its id, which is the same at every delivery. */
    void show(Object sent, boolean isRequest, ICoreMessage converted) {
        var id = AMQPMessageIdHelper.INSTANCE.toMessageIdString(sent);
        var unique = sent instanceof java.util.UUID own
                ? own
                : java.util.UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
        // core clients take every id for one of this type
        var shown = new UUID(
                UUID.TYPE_TIME_BASED,
                UUIDGenerator.getInstance().fromJavaUUID(unique).asBytes());
        converted.setUserID(shown);
        if (isRequest) {
            remember(PREFIX + shown, id);
        }
    }

    /** A client of ActiveMQ Classic is shown the number of a message that none of its kind has sent. */
    void showNumber(Message message) {
        if (isRequest(message) && message.getUserID() != null && !message.containsProperty(CLASSIC_ID)) {
            var id = message.getMessageID();
            var shown = NUMBERED + id / Integer.MAX_VALUE + ":" + id % Integer.MAX_VALUE;
            remember(shown, PREFIX + message.getUserID());
        }
    }

    private void remember(String shown, String sent) {
        if (sent.length() <= ID_CHARACTERS_MAX) {
            senders.put(shown, sent);
        }
    }

    private static boolean isRequest(Message message) {
        return message.containsProperty(MessageUtil.REPLYTO_HEADER_NAME);
    }

    /** Remembers a request of ActiveMQ Classic; looks whether the message answers one by the id that its sender was shown. */
    @Override
    public void beforeSend(
            ServerSession session, Transaction tx, Message message, boolean direct, boolean noAutoCreateQueue) {
        if (message instanceof ICoreMessage && isRequest(message) && message.containsProperty(CLASSIC_ID)) {
            remember(PREFIX + message.getUserID(), message.getStringProperty(CLASSIC_ID));
        }
        // the head of a large AMQP message is stored already
        if ((message instanceof ICoreMessage || !message.isLargeMessage())
                && message.getCorrelationID() instanceof CharSequence shown) {
            var id = sendersOwn(shown.toString());
            if (id != null) {
                message.setCorrelationID(id);
                message.reencode();
            }
        }
    }

    private @Nullable String sendersOwn(String shown) {
        var number = shown.indexOf(NUMBERED);
        var id = senders.get(number < 0 ? shown : shown.substring(number));
        return id == null || number < 0 ? id : senders.getOrDefault(id, id); // an AMQP client's was changed before
    }
}
