/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.endpoints.RandomNodes;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.torture.load.JmsReceivingClient.ConsumerSource;
import jakarta.jms.ConnectionFactory;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Creates the sending and receiving clients of the fault-injection test, which connect
 * through random nodes of a cluster.
 */
final class LoadClientFactory implements AutoCloseable {
    private final LoadLogins logins;
    private final InstantSource clock;
    private final CmqNodeClients http;
    private final RandomNodes nodes;
    private final ConnectionLossDetector interruptions;
    private int callers;
    private int amqpClients;

    LoadClientFactory(
            ClusterEndpoints access,
            LoadLogins logins,
            InstantSource clock,
            RandomGenerator random,
            ConnectionLossDetector interruptions) {
        this.logins = logins;
        this.clock = clock;
        this.interruptions = interruptions;
        this.http = new CmqNodeClients(access, clock, random);
        this.nodes = new RandomNodes(access, random.nextLong());
    }

    /** Returns the source of the nodes through which clients connect. */
    RandomNodes nodes() {
        return nodes;
    }

    /** Returns the tenant of all clients. Those that do not use CMQ must put its prefix before every name. */
    TenantName tenant() {
        return logins.home().tenant();
    }

    /** Returns a caller for the CMQ HTTP API. Successive callers start with different nodes. */
    CmqCaller caller() {
        return http.caller(callers++);
    }

    /** Returns a client that uses the Artemis core API directly, without JMS. */
    SendingClient sendingByCoreApi(String queue, RandomNodes through) {
        return new CoreSendingClient(through.split(), logins.producerOf(queue), tenant().addressOf(queue), clock);
    }

    /** Returns a connection for sending to the given queue in distributed transactions. */
    LoadXaConnection sendingInTwoPhases(String queue, RandomNodes through) {
        return new LoadXaConnection(through.split(), logins.producerOf(queue));
    }

    SendingClient sending(LoadProtocol protocol, LoadDestination outlet, RandomNodes through) {
        return protocol != LoadProtocol.HTTP
                ? new JmsSendingClient(
                        link(protocol, through, logins.producerOf(outlet.name())), outlet.addressedIn(tenant()))
                : outlet.isTopic()
                        ? new HttpPublishingClient(caller(), outlet)
                        : new HttpSendingClient(caller(), outlet.name());
    }

    /** Returns a JMS consumer of the named queue or topic that receives at most {@code batch} messages per transaction. */
    JmsReceivingClient receivingByJms(LoadProtocol protocol, String name, ConsumerSource source, int batch) {
        return new JmsReceivingClient(link(protocol, nodes, logins.consumerOf(name)), source, batch);
    }

    /** Returns the local transactions of a mover that logs in on another shard than the given queue. */
    MoverTransactions moving(LoadProtocol protocol, String remoteQueue) {
        return new MoverTransactions.Local(link(protocol, nodes, logins.producerOf(remoteQueue)));
    }

    private LoadJmsConnection link(LoadProtocol protocol, RandomNodes through, Credential login) {
        Function<ClusterEndpoints, ConnectionFactory> library = switch (protocol) {
            case HTTP ->
                throw new IllegalArgumentException(
                        "JMS is not available over HTTP; a JMS load client needs the protocol CORE, AMQP or "
                                + "OPENWIRE");
            case CORE -> RandomNodes::core;
            // Use both Qpid JMS and the JMS adapter, since an application may use either.
            case AMQP ->
                amqpClients++ % 2 == 0
                        ? order -> new JmsConnectionFactory(order.amqpUri())
                        : order -> new QuorumMqConnectionFactory(order.adapterUri());
            // Disable the client's duplicate check, which would hide duplicate deliveries from the checker.
            case OPENWIRE ->
                order -> ClassicClient.at(order.openWireUri() + "&randomize=false&jms.checkForDuplicates=false"
                        + (tenant().isDefault() ? "" : "&jms.watchTopicAdvisories=false"));
        };
        return new LoadJmsConnection(through.factory(library), login, interruptions);
    }

    private static ConnectionFactory coreWithoutPrefetch(ClusterEndpoints order) {
        var factory = RandomNodes.core(order);
        factory.setConsumerWindowSize(0);
        return factory;
    }

    /**
     * Returns a consumer that does not prefetch. A connection that was lost but is not closed yet therefore holds no
     * messages that its successor has not seen, and first deliveries follow the queue's order.
     */
    JmsReceivingClient receivingWithoutPrefetch(String queue) {
        return new JmsReceivingClient(
                new LoadJmsConnection(
                        nodes.factory(LoadClientFactory::coreWithoutPrefetch), logins.consumerOf(queue), interruptions),
                ConsumerSource.queue(tenant().addressOf(queue)),
                10);
    }

    @Override
    public void close() {
        http.close();
    }
}
