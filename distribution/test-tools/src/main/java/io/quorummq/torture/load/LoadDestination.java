/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.tenant.TenantName;
import io.quorummq.jms.CmqTags;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;

/**
 * The queue or topic that a client of the fault-injection test sends to.
 *
 * @param tags the tags of each message to a topic, which determine the subscriptions that receive it
 */
record LoadDestination(String name, boolean isTopic, List<String> tags) {
    static LoadDestination queue(String name) {
        return new LoadDestination(name, false, List.of());
    }

    static LoadDestination topic(String name, List<String> tags) {
        return new LoadDestination(name, true, tags);
    }

    /** Returns the producer names under which the history records this producer's messages, one for each copy. */
    List<String> copiesOf(String producer) {
        return isTopic
                ? LoadSubscription.matching(tags).stream()
                        .map(subscription -> subscription.copyOf(producer))
                        .toList()
                : List.of(producer);
    }

    /** Returns the destination under the address by which JMS clients of the given tenant know it. */
    LoadDestination addressedIn(TenantName tenant) {
        return new LoadDestination(tenant.addressOf(name), isTopic, tags);
    }

    Destination destination(Session session) throws JMSException {
        return isTopic ? session.createTopic(name) : session.createQueue(name);
    }

    TextMessage message(Session session, String body) throws JMSException {
        var message = session.createTextMessage(body);
        if (!tags.isEmpty()) {
            new CmqTags(tags).applyTo(message);
        }
        return message;
    }
}
