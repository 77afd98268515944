/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.torture.load.JmsReceivingClient.ConsumerSource;
import jakarta.jms.ConnectionFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Creates the sending and receiving clients of the fault-injection test ({@code quorummq torture}), which can connect
 * to all nodes of a cluster.
 */
final class LoadClientFactory implements AutoCloseable {
    private final ClusterEndpoints access;
    private final InstantSource clock;
    private final CmqNodeClients http;
    private final ActiveMQConnectionFactory core;
    private final ActiveMQConnectionFactory coreOneByOne;
    /** Both Qpid JMS and the JMS adapter, since an application may use either. */
    private final List<ConnectionFactory> amqp;

    private final ConnectionFactory openWire;
    private final ConnectionLossDetector interruptions;
    private int callers;
    private int amqpClients;

    LoadClientFactory(
            ClusterEndpoints access,
            InstantSource clock,
            RandomGenerator random,
            ConnectionLossDetector interruptions) {
        this.access = access;
        this.clock = clock;
        this.interruptions = interruptions;
        this.http = new CmqNodeClients(access, clock, random);
        this.core = new ActiveMQConnectionFactory(access.coreUri());
        this.coreOneByOne = new ActiveMQConnectionFactory(access.coreUri());
        coreOneByOne.setConsumerWindowSize(0);
        this.amqp =
                List.of(new JmsConnectionFactory(access.amqpUri()), new QuorumMqConnectionFactory(access.adapterUri()));
        // Disable the client's duplicate check, which would hide duplicate deliveries from the checker.
        this.openWire = ClassicClient.at(access.openWireUri() + "&jms.checkForDuplicates=false");
    }

    /** Returns a caller for the CMQ HTTP API. Successive callers start with different nodes. */
    CmqCaller caller() {
        return http.caller(callers++);
    }

    /** Returns a client that uses the Artemis core API directly, without JMS. */
    SendingClient sendingByCoreApi(String queue) throws Exception {
        return new CoreSendingClient(
                ActiveMQClient.createServerLocator(access.coreUri()), access.credential(), queue, clock);
    }

    SendingClient sending(LoadProtocol protocol, LoadDestination outlet) {
        return protocol != LoadProtocol.HTTP
                ? new JmsSendingClient(link(protocol), outlet)
                : outlet.isTopic()
                        ? new HttpPublishingClient(caller(), outlet)
                        : new HttpSendingClient(caller(), outlet.name());
    }

    /** Returns a JMS consumer for the given protocol that receives at most {@code batch} messages per transaction. */
    JmsReceivingClient receivingByJms(LoadProtocol protocol, ConsumerSource source, int batch) {
        return new JmsReceivingClient(link(protocol), source, batch);
    }

    private LoadJmsConnection link(LoadProtocol protocol) {
        return switch (protocol) {
            case HTTP ->
                throw new IllegalArgumentException(
                        "JMS is not available over HTTP; a JMS load client needs the protocol CORE, AMQP or "
                                + "OPENWIRE");
            case CORE -> new LoadJmsConnection(core, access.credential(), interruptions);
            case AMQP -> amqp();
            case OPENWIRE -> new LoadJmsConnection(openWire, access.credential(), interruptions);
        };
    }

    /** Returns an AMQP connection, alternating between Qpid JMS and the JMS adapter. */
    private LoadJmsConnection amqp() {
        return new LoadJmsConnection(amqp.get(amqpClients++ % amqp.size()), access.credential(), interruptions);
    }

    /**
     * Returns a consumer that does not prefetch. A connection that was lost but is not closed yet therefore holds no
     * messages that its successor has not seen, and first deliveries follow the queue's order.
     */
    JmsReceivingClient receivingWithoutPrefetch(String queue) {
        return new JmsReceivingClient(
                new LoadJmsConnection(coreOneByOne, access.credential(), interruptions),
                ConsumerSource.queue(queue),
                10);
    }

    @Override
    public void close() {
        http.close();
        core.close();
        coreOneByOne.close();
    }
}
