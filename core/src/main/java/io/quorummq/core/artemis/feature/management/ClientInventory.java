/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.feature.consumer.AcknowledgementMonitor;
import io.quorummq.core.artemis.feature.consumer.HeldMessages;
import io.quorummq.core.artemis.limit.ConnectionUsage;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.management.Inventory.ClientInfo;
import io.quorummq.core.management.Inventory.ConnectionSummary;
import io.quorummq.core.management.Inventory.ConsumerSummary;
import io.quorummq.core.management.Inventory.OldestMessage;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.Receiver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** Lists the client connections and consumers of an engine. */
record ClientInventory(
        ActiveMQServer server, OperatorAccess operator, AcknowledgementMonitor monitor, ResourceLimitEngine limits) {
    List<ConnectionSummary> connections() {
        var sessions = server.getSessions().stream().collect(Collectors.groupingBy(ServerSession::getConnectionID));
        var seesAll = operator.seesAllClients();
        return server.getRemotingService().getConnections().stream()
                .map(connection -> figuresOf(connection, sessions.getOrDefault(connection.getID(), List.of())))
                .filter(connection -> operator.isTenantUser(connection.peer().user()))
                .filter(connection -> seesAll || connection.peer().user().equals(operator.userId()))
                .sorted(Comparator.comparingLong(connection -> connection.peer().since()))
                .toList();
    }

    private ConnectionSummary figuresOf(RemotingConnection connection, List<ServerSession> sessions) {
        var usage = limits.find(connection);
        var consumers = sessions.stream()
                .flatMap(session -> session.getServerConsumers().stream())
                .toList();
        return new ConnectionSummary(
                String.valueOf(connection.getID()),
                peerOf(connection, connection.getCreationTime()),
                usage.filter(ConnectionUsage::isTls).isPresent(),
                sessions.size(),
                sessions.stream().mapToInt(ServerSession::getProducerCount).sum(),
                consumers.size(),
                usage.map(ConnectionUsage::sent).orElse(0L),
                usage.map(ConnectionUsage::deliveredToClosedConsumers).orElse(0L)
                        + consumers.stream()
                                .mapToLong(ServerConsumer::getMessagesDelivered)
                                .sum());
    }

    List<ConsumerSummary> consumers(Queue queue) {
        var consumers = new ArrayList<ConsumerSummary>();
        var all = queue.getConsumers();
        var held = monitor.heldIn(queue);
        for (var consumer : all) {
            if (consumer instanceof ServerConsumer client) {
                figuresOf(client, held.get(client)).ifPresent(consumers::add);
            }
        }
        if (queue instanceof GateQueue gate) {
            consumers.addAll(receivers(gate, all.contains(gate.receiver())));
        }
        consumers.sort(Comparator.comparingLong(consumer -> consumer.peer().since()));
        return consumers;
    }

    /** Lists one consumer for each user and host with leases, or an anonymous one if requests only wait. */
    private static List<ConsumerSummary> receivers(GateQueue queue, boolean isPolled) {
        var leased =
                new TreeMap<Receiver, Long>(Comparator.comparing(Receiver::user).thenComparing(Receiver::host));
        queue.table().leasedByReceiver().forEach((receiver, count) -> leased.merge(receiver, count, Long::sum));
        if (leased.isEmpty() && isPolled) {
            leased.put(Receiver.UNKNOWN, 0L);
        }
        return leased.entrySet().stream()
                .map(held -> {
                    var client = new ClientInfo(
                            held.getKey().user(), "CMQ", held.getKey().host(), "", 0);
                    return new ConsumerSummary("", "", client, "", held.getValue(), Optional.empty(), 0);
                })
                .toList();
    }

    private Optional<ConsumerSummary> figuresOf(ServerConsumer consumer, @Nullable HeldMessages held) {
        return Optional.ofNullable(server.getSessionByID(consumer.getSessionID()))
                .map(session -> new ConsumerSummary(
                        Long.toString(consumer.getSequentialID()),
                        String.valueOf(session.getRemotingConnection().getID()),
                        peerOf(session.getRemotingConnection(), consumer.getCreationTime()),
                        Objects.toString(consumer.getFilterString(), ""),
                        held == null ? 0 : held.count(),
                        Optional.ofNullable(held).map(ClientInventory::oldestOf),
                        consumer.getLastAcknowledgedTime()));
    }

    private static OldestMessage oldestOf(HeldMessages held) {
        return new OldestMessage(new MessageId(MessageSelector.idOf(held.oldest())), held.since(), held.isStuck());
    }

    static ClientInfo peerOf(RemotingConnection connection, long since) {
        return new ClientInfo(
                CredentialSecurityManager.userOf(connection).orElse(""),
                connection.getProtocolName(),
                Objects.toString(connection.getRemoteAddress(), ""),
                Objects.toString(connection.getClientID(), ""),
                since);
    }
}
