/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.memory.BoundedMap;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.UUID;
import org.apache.activemq.artemis.utils.UUIDGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Translates the message ids of requests between protocols, so that replies can be correlated. A core client can only
 * represent 16-byte ids, and an ActiveMQ Classic client only strings that end in numbers, so these clients get a
 * substitute id. In the reply's correlation id, the substitute is replaced with the requester's original id.
 */
public final class RequestIdTranslator implements SendStep {
    /** The maximum number of remembered ids. Each takes a few hundred bytes. */
    private static final int REMEMBERED_MAX = 50_000;

    /** The maximum length of a remembered id. Clients choose their ids, so the length must be limited too. */
    private static final int ID_CHARACTERS_MAX = 256;

    private static final String PREFIX = "ID:";
    private static final SimpleString CLASSIC_ID = SimpleString.of(OpenWire.MESSAGE_ID);
    /** The separator between the node id and the message number in the id that an ActiveMQ Classic client sees. */
    private static final String NUMBERED = ":-1:-1:";

    private final Map<String, String> senders = BoundedMap.fifo(REMEMBERED_MAX);

    /** Returns the id that the Artemis client sees for an AMQP id. It is the same for every delivery. */
    public static UUID substituteFor(Object sent) {
        var unique = sent instanceof java.util.UUID own
                ? own
                : java.util.UUID.nameUUIDFromBytes(
                        AMQPMessageIdHelper.INSTANCE.toMessageIdString(sent).getBytes(StandardCharsets.UTF_8));
        // Core clients assume that every id has this UUID type.
        return new UUID(
                UUID.TYPE_TIME_BASED,
                UUIDGenerator.getInstance().fromJavaUUID(unique).asBytes());
    }

    /** Sets the substitute id on a converted message. */
    void assignSubstituteId(Object sent, boolean isRequest, ICoreMessage converted) {
        var shown = substituteFor(sent);
        converted.setUserID(shown);
        if (isRequest) {
            remember(PREFIX + shown, AMQPMessageIdHelper.INSTANCE.toMessageIdString(sent));
        }
    }

    /**
     * Remembers the id that an ActiveMQ Classic client sees for a request from another protocol. That id is derived
     * from the message number.
     */
    public void rememberOpenWireId(Message message) {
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

    /**
     * Remembers the id of a request from an ActiveMQ Classic client. If the message is a reply that refers to a
     * substitute id, restores the original id.
     */
    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (message instanceof ICoreMessage && isRequest(message) && message.containsProperty(CLASSIC_ID)) {
            remember(PREFIX + message.getUserID(), message.getStringProperty(CLASSIC_ID));
        }
        if (message.getCorrelationID() instanceof CharSequence shown) {
            var id = originalId(shown.toString());
            if (id != null) {
                message.setCorrelationID(id);
                MessageEncoding.update(message);
            }
        }
    }

    private @Nullable String originalId(String shown) {
        var number = shown.indexOf(NUMBERED);
        var id = senders.get(number < 0 ? shown : shown.substring(number));
        // The id of an AMQP request was substituted twice.
        return id == null || number < 0 ? id : senders.getOrDefault(id, id);
    }
}
