/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.queues.StompTestClient.ackHeaders;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.queues.StompTestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** STOMP 1.2: what a receipt has confirmed survives a failover, and an open transaction is rolled back. */
final class StompScenario implements FailoverScenario {
    private static final String AUTO = "destination:/queue/stomp-auto";
    private static final String CUMULATIVE = "destination:/queue/stomp-client";
    private static final String INDIVIDUAL = "destination:/queue/stomp-individual";
    private static final String INPUT = "destination:/queue/stomp-input";
    private static final String OUTPUT = "destination:/queue/stomp-output";
    private static final String TOPIC = "destination:/topic/stomp-news";
    private static final String DURABLE = TOPIC + " durable-subscription-name:news";

    private final Credential credential;
    private final List<StompTestClient> clients = new ArrayList<>();

    StompScenario(Credential credential) {
        this.credential = credential;
    }

    @Override
    public void prepare(LocalNode leader) throws Exception {
        var auto = subscribe(leader, AUTO);
        // The broker acknowledges a message after writing it, so UNSUBSCRIBE can overtake the last acknowledgement.
        auto.send(AUTO, "consumed", "last");
        assertThat(auto.bodies(2)).containsExactly("consumed", "last");
        auto.confirm("UNSUBSCRIBE id:1");
        auto.send(AUTO, "waiting");

        var cumulative = subscribe(leader, CUMULATIVE + " ack:client");
        cumulative.send(CUMULATIVE, "covered", "acked", "unsettled");
        cumulative.confirm("ACK" + ackHeaders(cumulative.receive(3).get(1)));

        var individual = subscribe(leader, INDIVIDUAL + " ack:client-individual");
        individual.send(INDIVIDUAL, "unsettled", "acked", "nacked");
        var received = individual.receive(3);
        individual.confirm("ACK" + ackHeaders(received.get(1)));
        individual.confirm("NACK" + ackHeaders(received.get(2)));
        assertThat(individual.bodies(1)).containsExactly("nacked");

        var subscriber = subscribe(leader, DURABLE);
        subscriber.confirm("UNSUBSCRIBE id:1");
        subscriber.send(TOPIC, "published");

        prepareTransactions(leader);
    }

    private void prepareTransactions(LocalNode leader) throws Exception {
        var client = subscribe(leader, INPUT + " ack:client-individual");
        client.send(INPUT, "committed", "aborted", "open");
        for (var message : client.receive(3)) {
            var transaction = " transaction:" + message.getBody();
            client.confirm("BEGIN" + transaction);
            client.confirm("ACK" + transaction + ackHeaders(message));
            client.send(OUTPUT + transaction, message.getBody());
        }
        client.confirm("ABORT transaction:aborted");
        client.confirm("COMMIT transaction:committed");
    }

    @Override
    public void verify(LocalNode newLeader) throws Exception {
        assertThat(drain(newLeader, AUTO, AUTO)).isIn(List.of("waiting"), List.of("last", "waiting"));
        assertThat(drain(newLeader, CUMULATIVE, CUMULATIVE)).containsExactly("unsettled");
        assertThat(drain(newLeader, INDIVIDUAL, INDIVIDUAL)).containsExactly("unsettled", "nacked");
        assertThat(drain(newLeader, INPUT, INPUT)).containsExactly("aborted", "open");
        assertThat(drain(newLeader, OUTPUT, OUTPUT)).containsExactly("committed");
        assertThat(drain(newLeader, DURABLE, TOPIC)).containsExactly("published");
    }

    /** Takes all messages up to one that is sent now. */
    private List<String> drain(LocalNode node, String subscription, String destination) throws Exception {
        var client = subscribe(node, subscription);
        client.send(destination, "end");
        var bodies = new ArrayList<String>();
        for (var message = client.receive(); !message.getBody().equals("end"); message = client.receive()) {
            bodies.add(message.getBody());
        }
        return bodies;
    }

    private StompTestClient subscribe(LocalNode node, String headers) throws Exception {
        var client =
                new StompTestClient(URI.create("tcp://" + node.at(Port.CORE)).getPort());
        clients.add(client);
        assertThat(client.connect(credential, "1.2", "client-id:stomp").getAction())
                .isEqualTo("CONNECTED");
        client.confirm("SUBSCRIBE id:1 " + headers);
        return client;
    }

    @Override
    public void close() {
        try {
            for (var client : clients) {
                client.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
