/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.plugin.PolicyRejectionException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Redirects an MQTT message for {@code address::queue} to the topic of that name, unless it names a queue. The publisher's shard
 * cannot know that, so it has checked the permission and the policies only for the queue.
 */
record LiteralTopicRedirect(ActiveMQServer server, EngineContext context) {
    /** Returns the envelope for the topic, or an empty result if the message keeps its destination. */
    Optional<Envelope> apply(Envelope envelope) throws Exception {
        var topic = envelope.mode() == ForwardMode.MQTT
                ? context.part(MessageRetainer.class)
                        .literalTopic(envelope.address())
                        .orElse(null)
                : null;
        if (topic == null) {
            return Optional.empty();
        }
        var user = envelope.mark().user();
        if (CredentialSecurityManager.of(server)
                .missingPermission(user, topic, CheckType.SEND)
                .isPresent()) {
            throw NotStoredException.permanent(
                    "user " + Accounts.idOf(user) + " lacks permission send on address " + topic);
        }
        var message = envelope.message().decode(server.getStorageManager()).setAddress(topic);
        try {
            context.part(PluginEngine.class).apply(user, topic, message);
            return Optional.of(envelope.redirectedTo(topic, EncodedMessage.of(message)));
        } catch (PolicyRejectionException rejection) {
            throw NotStoredException.permanent(String.valueOf(rejection.getMessage()));
        } catch (ActiveMQException unavailable) {
            throw NotStoredException.temporary(String.valueOf(unavailable.getMessage()));
        } finally {
            EncodedMessage.discard(message);
        }
    }
}
