/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.thread.FutureFailure;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.jspecify.annotations.Nullable;

/** Decides whether the engine can read the header and properties of a message. Bodies are decoded only for a conversion. */
public final class MessageProbe implements SendStep, ActiveMQServerMessagePlugin {
    private static final int REASON_CHARACTERS_MAX = 300;

    /** Returns why the message cannot be read, or an empty result if it can. */
    public static Optional<String> faultOf(Message message) {
        var replaced = UnreadableContent.of(message);
        if (replaced.isPresent()) {
            return replaced.map(UnreadableContent::reason);
        }
        if (!(message instanceof AMQPMessage amqp)) {
            return UnreadableContent.isImitatedBy(message)
                    ? Optional.of("a property has a name that is reserved for the broker")
                    : Optional.empty();
        }
        try {
            decodeHeader(amqp);
            decodeApplicationProperties(amqp);
            return Optional.empty();
        } catch (RuntimeException | StackOverflowError e) {
            // The storage has reported a failure to read the file of a large message, and another replica repairs it.
            var isOfDisk = message.isLargeMessage() && e.getCause() instanceof ActiveMQException;
            return isOfDisk ? Optional.empty() : Optional.of(describe(e));
        }
    }

    /** Returns a filter for Artemis' operations that read pages by themselves, to which a placeholder would look empty. */
    public static Filter readable(@Nullable Filter filter) {
        return new PredicateMessageFilter(
                message -> faultOf(message).isEmpty() && (filter == null || filter.match(message)));
    }

    /** Decodes what Artemis would decode at a later time, when it could not handle a failure. */
    static void decodeHeader(Message message) {
        if (message instanceof CoreMessage core) {
            CoreEncodingValidator.checkProperties(core);
        } else {
            message.getTimestamp();
        }
    }

    private static void decodeApplicationProperties(AMQPMessage message) {
        if (message.isLargeMessage() || message.getRefCount() > 1) {
            // This keeps the result, so that neither a file is read nor the work repeated for each subscription.
            message.containsProperty("");
        } else if (AMQPMessageBrokerAccessor.getDecodedApplicationProperties(message) == null) {
            message.getApplicationProperties();
        }
    }

    /** Returns a failure as one line of limited length. */
    static String describe(Throwable failure) {
        return LineSanitizer.of(FutureFailure.text(failure), REASON_CHARACTERS_MAX);
    }

    /** Rejects a message that would only be quarantined. */
    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {
        var fault = faultOf(message);
        if (fault.isPresent()) {
            UnsafeMessageInterceptor.reject(tx, "the properties are malformed: " + fault.get());
        }
    }

    /** A browser reads pages by itself, and so would see messages that their queue has quarantined or not yet read. */
    @Override
    public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
        return !consumer.isBrowseOnly() || faultOf(ref.getMessage()).isEmpty();
    }
}
