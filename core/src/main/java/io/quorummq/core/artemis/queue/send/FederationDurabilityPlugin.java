/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.storage.StorageOperation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.federation.FederatedQueueConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerFederationPlugin;

/**
 * Ensures that a message that federation fetches from another broker is acknowledged there only after it is stored
 * here. Artemis acknowledges it immediately. Artemis also stores it on a thread that all engines of a process share, in
 * the operation context of the first engine that used the thread; once that engine has stopped, the message is never
 * delivered.
 */
@SuppressWarnings("removal") // Artemis has deprecated core federation.
public final class FederationDurabilityPlugin implements ActiveMQServerFederationPlugin, SendStep {
    private static final int STORE_SECONDS_MAX = 30;

    private final ActiveMQServer server;

    /**
     * Artemis routes a copy of the message that it shows to this plugin, so only the thread connects the two. No hook reports a
     * failure, after which the entry stays until the thread takes another message or has ended.
     */
    private final Map<Thread, StorageOperation> storing = new ConcurrentHashMap<>();

    public FederationDurabilityPlugin(ActiveMQServer server) {
        this.server = server;
    }

    @Override
    public void beforeFederatedQueueConsumerMessageHandled(FederatedQueueConsumer consumer, Message message) {
        end();
        storing.keySet().removeIf(thread -> !thread.isAlive());
        storing.put(Thread.currentThread(), new StorageOperation(server));
    }

    /** Returns whether the calling thread is storing a federated message. */
    public boolean isStoring() {
        return storing.containsKey(Thread.currentThread());
    }

    /** Waits until a federated message is durable. An exception thrown here leaves the message on the other broker. */
    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) throws ActiveMQException {
        var operation = storing.isEmpty() ? null : storing.get(Thread.currentThread());
        if (operation == null) {
            return;
        }
        try {
            operation.whenDurable(result).get(STORE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            end();
            throw new ActiveMQException(
                    "failed to store a federated message for address " + message.getAddress(),
                    e,
                    ActiveMQExceptionType.IO_ERROR);
        }
    }

    @Override
    public void afterFederatedQueueConsumerMessageHandled(FederatedQueueConsumer consumer, Message message) {
        end();
    }

    private void end() {
        var operation = storing.remove(Thread.currentThread());
        if (operation != null) {
            operation.close();
        }
    }
}
