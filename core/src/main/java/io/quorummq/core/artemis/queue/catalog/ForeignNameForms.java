/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * Recognizes the names that have a special meaning for other brokers. Auto-creating one would give its client an ordinary queue
 * or topic, from which the intended consumers get nothing. MQTT has no such names.
 */
public record ForeignNameForms(ActiveMQServer server, FeatureLevel level) {
    private static final String PLAIN_NAME = "use the name of the queue or topic without a prefix";

    /** Below the level of {@link FeatureLevel#STOMP_PREFIXES}, STOMP clients may use these names literally. */
    private static final Form STOMP_PREFIX = new Form("/(queue|topic)/.*", PLAIN_NAME);

    private static final Form CLASSIC_WILDCARD =
            new Form("(.*\\.)?>", "consumers use the wildcard # instead of >, and producers cannot use any");

    private static final List<Form> FORMS = List.of(
            new Form("", "the name is empty"),
            new Form(
                    "(/(remote-)?temp-(queue|topic)/|/reply-queue/|temp-(queue|topic)://).*",
                    "send replies to the reply address of the request, and receive them from a temporary queue; a STOMP"
                            + " client gets one by subscribing to /temp-queue/NAME"),
            new Form(
                    "/exchanges?/.*",
                    "use the name of the topic, and put the routing key in the property CMQ_ROUTING_KEY"),
            new Form("(/amq/queue/|/queues/|(queue|topic)://).*", PLAIN_NAME),
            new Form("/dsub/.*", "subscribe to the topic with the header durable-subscription-name"),
            new Form(".*,.*", "only OpenWire supports lists; use each destination separately"),
            new Form(".*\\?[\\w.-]+=.*", "this client does not support options in a name; remove them"),
            new Form(
                    "Consumer\\.[^.]+\\.(VirtualTopic\\..+)",
                    "only OpenWire consumers can use this name; subscribe or send to the topic $1"));

    /** Returns why a client may not auto-create the address. The result is empty if it may, or if the name exists. */
    public Optional<String> objectionTo(SimpleString destination) {
        var address = CompositeAddress.extractAddressName(destination);
        var name = address.toString();
        if (server.getAddressInfo(address) != null
                || server.locateQueue(address) != null
                || name.startsWith(OpenWire.ADVISORY_PREFIX)) {
            return Optional.empty();
        }
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        return FORMS.stream()
                .flatMap(form -> form.adviceFor(name).stream())
                .findFirst()
                .or(() -> STOMP_PREFIX.adviceFor(name).filter(any -> level.allows(FeatureLevel.STOMP_PREFIXES)))
                .or(() -> CLASSIC_WILDCARD.adviceFor(name).filter(any -> wildcards.getAnyWords() != '>'))
                .map(advice -> "\"" + name + "\" does not exist and is not created automatically: " + advice);
    }

    /** The advice may refer to the groups of the pattern. */
    private record Form(Pattern pattern, String advice) {
        Form(String pattern, String advice) {
            this(Pattern.compile(pattern, Pattern.DOTALL), advice);
        }

        Optional<String> adviceFor(String name) {
            var matcher = pattern.matcher(name);
            return matcher.matches() ? Optional.of(matcher.replaceFirst(advice)) : Optional.empty();
        }
    }
}
