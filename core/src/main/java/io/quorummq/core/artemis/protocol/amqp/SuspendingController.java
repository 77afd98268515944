/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.feature.remote.RemoteNames;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Sender;
import org.jspecify.annotations.Nullable;

/** Creates the consumer of an AMQP link, and deletes its subscription, as {@link BlockingSteps}. */
final class SuspendingController extends PacingController {
    private final AMQPSessionContext session;
    private final Sender sender;
    private final BlockingSteps steps;
    private final RemoteNames others;
    private @Nullable Consumer consumer;
    private @Nullable Exception failure;

    SuspendingController(AMQPSessionContext session, Sender sender, BlockingSteps steps, RemoteNames others) {
        super(session, sender);
        this.session = session;
        this.sender = sender;
        this.steps = steps;
        this.others = others;
    }

    /** Creates the consumer, and keeps the outcome for {@link #init}. The consumer has no credit until then. */
    void prepare(ProtonServerSenderContext link) {
        try {
            consumer = super.init(link);
        } catch (Exception e) {
            failure = e;
        }
    }

    @Override
    public Consumer init(ProtonServerSenderContext link) throws Exception {
        if (failure != null) {
            throw failure;
        }
        if (link.isClosed()) {
            session.getSessionSPI().closeSender(consumer);
            throw new ActiveMQAMQPNotFoundException("the queue was deleted while the link was being opened");
        }
        return Objects.requireNonNull(consumer);
    }

    /** Leaves the work to {@link #deleteQueue}. */
    @Override
    public void close(boolean isByClient) {}

    /** Deletes the queue that ends with the link, if there is one, before the client learns that its link is closed. */
    void deleteQueue() {
        RunnableEx deletion = () -> {
            others.forgetLastQuery();
            super.close(true);
            if (sender.getSource() instanceof Source source && LinkSubscription.isDurable(source)) {
                others.requireCompleteQuery();
            }
        };
        steps.suspend(steps.start(session, deletion), true, error -> {
            if (error != null) {
                sender.setCondition(conditionOf(error));
            }
        });
    }

    private static ErrorCondition conditionOf(Throwable error) {
        var kind =
                error instanceof ActiveMQSecurityException ? AmqpError.UNAUTHORIZED_ACCESS : AmqpError.INTERNAL_ERROR;
        return new ErrorCondition(
                error instanceof ActiveMQAMQPException amqp ? amqp.getAmqpError() : kind,
                "Error on link close: " + Objects.requireNonNullElse(error.getMessage(), error.toString()));
    }
}
