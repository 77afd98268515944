/* SPDX-License-Identifier: Apache-2.0 */

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/**
 * Uses the features of level 5, for StoredLevel5DataTest and StoredSitesIT to find. make.sh has deployed
 * RecordedPlugin.java, and has moved the names of the tenant "spread" that begin with "far" to a shard of their own.
 */
final class FillLevel5 {
    private static final String USER = "AKIDspread";
    private static final String KEY = "keyOfTheSpread";

    private final ActiveMQConnectionFactory factory;

    private FillLevel5(int portOffset) {
        factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + (61616 + portOffset));
    }

    /** Takes the same arguments as Fill.java, and adds to its file. */
    public static void main(String[] arguments) throws Exception {
        var fill = new FillLevel5(Integer.parseInt(arguments[0]));
        try (fill.factory) {
            fill.preparedTransaction("to-commit");
            fill.preparedTransaction("to-roll-back");
            fill.subscriptionOnAnotherShard();
            fill.checkedMessage();
        }
        var file = Path.of(arguments[2]);
        var facts = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            facts.load(in);
        }
        facts.setProperty("filled-at", "" + System.currentTimeMillis());
        try (var out = Files.newBufferedWriter(file)) {
            facts.store(out, null);
        }
    }

    /** The transaction receives one message and sends one on each of the tenant's two shards. */
    private void preparedTransaction(String name) throws XAException {
        try (var jms = factory.createContext(USER, KEY);
                var xa = factory.createXAContext(USER, KEY)) {
            var branch = new XidImpl("branch".getBytes(UTF_8), 1, ("spread-" + name).getBytes(UTF_8));
            xa.getXAResource().start(branch, XAResource.TMNOFLAGS);
            for (var side : List.of("spread.near", "spread.far")) {
                var input = jms.createQueue(side + "-input");
                jms.createProducer().send(input, name);
                Objects.requireNonNull(xa.createConsumer(input).receive(60_000));
                xa.createProducer().send(xa.createQueue(side + "-output"), name);
            }
            xa.getXAResource().end(branch, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(branch);
        }
    }

    private void subscriptionOnAnotherShard() {
        try (var jms = factory.createContext(USER, KEY, JMSContext.SESSION_TRANSACTED)) {
            var topic = jms.createTopic("spread.far-news");
            jms.createSharedDurableConsumer(topic, "spread.reader").close();
            jms.createProducer().send(topic, "old");
            jms.commit();
        }
    }

    private void checkedMessage() {
        try (var jms = factory.createContext(USER, KEY)) {
            jms.createProducer().setProperty("region", "eu").send(jms.createQueue("spread.checked"), "old");
        }
    }
}
