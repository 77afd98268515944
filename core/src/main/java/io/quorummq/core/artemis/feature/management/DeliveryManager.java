/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Permission;
import io.quorummq.core.Precondition;
import io.quorummq.core.Revision;
import io.quorummq.core.artemis.feature.consumer.AcknowledgementMonitor;
import io.quorummq.core.artemis.feature.consumer.ClientCloser;
import io.quorummq.core.artemis.feature.consumer.DeliverySettings;
import io.quorummq.core.management.Inventory.ClientInfo;
import io.quorummq.core.management.QueueManagement.ClosedConsumer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Closes clients and changes how queues deliver to them, after checking the operator's permissions. */
record DeliveryManager(OperatorAccess operator, DeliverySettings settings, AcknowledgementMonitor monitor) {
    private static final String REASON = "closed by an operator";

    /** Blocks until the change is durable. */
    void setPaused(String name, boolean isPaused) throws Exception {
        settings.setPaused(operator.queue("queueName", name, Permission.CHANGE), name, isPaused);
    }

    /** Blocks until the change is durable. The timeout is the only setting of such a queue, so its number of seconds is the revision. */
    void setAckTimeout(String name, Duration timeout, Precondition precondition) throws Exception {
        var queue = operator.queue("queueName", name, Permission.CHANGE);
        precondition.check(new Revision(Long.toString(settings.ackTimeout(queue).toSeconds())));
        settings.setAckTimeout(queue, name, timeout);
    }

    /** Finds only the connections that the operator can list, so that an ID reveals nothing about the others. */
    Optional<RemotingConnection> findConnection(String id) {
        return operator.server().getRemotingService().getConnections().stream()
                .filter(connection -> String.valueOf(connection.getID()).equals(id))
                .filter(connection ->
                        operator.managesClientsOf(clientOf(connection).user()))
                .findAny();
    }

    CompletionStage<ClientInfo> closeConnection(String id) {
        var connection = findConnection(id)
                .orElseThrow(() -> CmqError.PARAMETERS_ERROR.because(
                        "connectionId", id, "the id of an open connection that DescribeConnections lists"));
        var client = clientOf(connection);
        audit("connection " + id, client);
        return new ClientCloser(operator.server())
                .closeConnection(connection, REASON)
                .thenApply(closed -> client);
    }

    CompletionStage<ClosedConsumer> closeConsumer(String name, String id) {
        var queue = operator.queue("queueName", name, Permission.SEE);
        var consumer = queue.getConsumers().stream()
                .filter(ServerConsumer.class::isInstance)
                .map(ServerConsumer.class::cast)
                .filter(candidate -> Long.toString(candidate.getSequentialID()).equals(id))
                .findAny()
                .orElseThrow(() -> unknownConsumer(id));
        var connection = Optional.ofNullable(operator.server().getSessionByID(consumer.getSessionID()))
                .orElseThrow(() -> unknownConsumer(id))
                .getRemotingConnection();
        var client = clientOf(connection);
        if (!operator.managesConsumersOf(client.user())) {
            throw CmqError.NO_PERMISSION.because(
                    "consumerId", id, "consumers of this SecretId, or of its tenant if it has the permission manage");
        }
        audit("consumer " + id + " of queue " + queue.getName(), client);
        return new ClientCloser(operator.server())
                .closeConsumer(connection, consumer, monitor.heldIn(queue).get(consumer), REASON)
                .thenApply(isConnectionClosed -> new ClosedConsumer(client, isConnectionClosed));
    }

    private static CmqException unknownConsumer(String id) {
        return CmqError.PARAMETERS_ERROR.because(
                "consumerId", id, "the id of an open consumer that DescribeConsumers lists for this queue");
    }

    private static ClientInfo clientOf(RemotingConnection connection) {
        return ClientInventory.peerOf(connection, connection.getCreationTime());
    }

    /** Records whose client it was, which the request's own ID no longer tells once the client is gone. */
    private void audit(String what, ClientInfo client) {
        Audit.log(
                operator.userId(),
                "closed %s (user %s, %s from %s)"
                        .formatted(what, client.user(), client.protocol(), client.remoteAddress()));
    }
}
