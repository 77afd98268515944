/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.TestNode;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** The clients of a round trip. Each takes a name for a topic if it {@linkplain #isTopic says so}. */
@SuppressWarnings("try") // See Link.
enum Party {
    CORE,
    QPID,
    CLASSIC,
    AMQP,
    STOMP,
    MQTT,
    REST,
    CMQ,
    // The others only forward.
    CORE_API,
    QPID_WITH_TARGET,
    AMQP_WITHOUT_TARGET,
    STOMP_WITHOUT_PREFIX,
    CORE_TO_CLASSIC,
    QPID_TO_CLASSIC;

    static final List<Party> PROTOCOLS = List.of(values()).subList(0, CMQ.ordinal() + 1);

    static boolean isTopic(String name) {
        return name.endsWith("topic");
    }

    boolean isHttp() {
        return this == REST || this == CMQ;
    }

    /** Returns whether a forwarded message has the id field of the received one, so that only a substitute must change. */
    boolean repeatsId() {
        return this == AMQP || this == AMQP_WITHOUT_TARGET || this == CORE_API;
    }

    /** Returns whether it sees a substitute for the id of a producer's message. */
    boolean seesSubstituteId(Party origin) {
        return origin == CLASSIC
                || (this == CORE_API && List.of(QPID, AMQP, REST, CMQ).contains(origin));
    }

    /** Returns whether it is the first party of its client library, and so the one whose view of a message is copied. */
    boolean isCopied() {
        return ordinal() <= CORE_API.ordinal();
    }

    /** Returns whether it forwards the expiry. JMS and HTTP senders state a time to live with each send. */
    boolean repeatsExpiry() {
        return repeatsId() || this == STOMP || this == STOMP_WITHOUT_PREFIX || this == MQTT;
    }

    /** Returns whether it receives and forwards the property {@code _AMQ_DUPL_ID}. */
    boolean repeatsDuplicateId() {
        return this != CLASSIC && this != MQTT && !isHttp();
    }

    Link connect(TestNode node) throws Exception {
        return switch (this) {
            case CORE, QPID, CLASSIC -> new JmsParty(factory(node), factory(node), true);
            case QPID_WITH_TARGET -> new JmsParty(QPID.factory(node), QPID.factory(node), false);
            case CORE_TO_CLASSIC -> new JmsParty(CORE.factory(node), CLASSIC.factory(node), true);
            case QPID_TO_CLASSIC -> new JmsParty(QPID.factory(node), CLASSIC.factory(node), true);
            case CORE_API -> new CoreApiParty(node);
            case REST, CMQ -> new HttpParty(node, this == CMQ);
            case MQTT -> ContentExamplesTest.connect(node, Wire.MQTT);
            case AMQP -> ContentExamplesTest.connect(node, Wire.AMQP);
            case STOMP_WITHOUT_PREFIX -> ContentExamplesTest.connect(node, Wire.STOMP);
            case AMQP_WITHOUT_TARGET, STOMP ->
                new Variant(ContentExamplesTest.connect(node, this == STOMP ? Wire.STOMP : Wire.AMQP));
        };
    }

    private ConnectionFactory factory(TestNode node) {
        var endpoint = "://127.0.0.1:" + node.port(Port.CORE);
        return switch (this) {
            case QPID -> new JmsConnectionFactory("amqp" + endpoint + "?jms.validatePropertyNames=false");
            case CORE -> new ActiveMQConnectionFactory("tcp" + endpoint + "?connectionTTL=-1");
            // With failover, the broker adds a duplicate id to each message.
            default ->
                ClassicClient.at("failover:(tcp" + endpoint + "?wireFormat.maxInactivityDuration=0)"
                        + "?maxReconnectAttempts=1&jms.watchTopicAdvisories=false");
        };
    }

    /** Uses a STOMP link with prefixes, or forwards over an AMQP link without a target. */
    private record Variant(Link link) implements Link {
        @Override
        public void send(String name, Specimen message) throws Exception {
            link.send(destination(name), message);
        }

        @Override
        public List<Content> poll(String name) throws Exception {
            return link.poll(destination(name));
        }

        @Override
        public void forward(String name) throws Exception {
            if (link instanceof AmqpLink amqp) {
                amqp.relay(name);
            } else {
                link.forward(destination(name));
            }
        }

        @Override
        public Map<String, Object> shown() throws Exception {
            return link.shown();
        }

        private String destination(String name) {
            return link instanceof StompLink ? (isTopic(name) ? "/topic/" : "/queue/") + name : name;
        }

        @Override
        public void close() throws Exception {
            link.close();
        }
    }
}
