/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalAccount;
import java.util.Set;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.security.CheckType;

/** Decides which credential may use an MQTT session, whether to resume it, take over its connection or discard it. */
record MqttSessionOwnershipPolicy(
        SubscriptionStore subscriptions,
        SpreadSubscriptions spread,
        CredentialSecurityManager security,
        Credentials credentials,
        SimpleString managementAddress) {
    /**
     * Returns whether the user may use the session. A session that was stored without an owner, or whose owner has been
     * removed, passes to the first credential that may consume its messages. If that cannot be read, the session
     * passes only to the creator of its queues or to an operator.
     */
    boolean allows(String user, MqttClientSession session) throws Exception {
        var owner = session.owner();
        if (owner != null && credentials.find(owner).isPresent()) {
            return owner.equals(user);
        }
        var filters = subscriptions.filters(session.clientId());
        if (session.isOwnerUnknown || session.areSubscriptionsUnreadable) {
            return security.missingPermission(user, managementAddress, CheckType.MANAGE)
                            .isEmpty()
                    || hasCreatedQueues(user, session.clientId(), filters);
        }
        var mayConsumeElsewhere = filters.stream()
                .filter(spread::includes)
                .allMatch(filter -> security.missingPermission(user, subscriptions.address(filter), CheckType.CONSUME)
                        .isEmpty());
        return mayConsumeElsewhere
                && filters.stream()
                        .flatMap(filter -> subscriptions.queue(session.clientId(), filter).stream())
                        .allMatch(queue ->
                                SimpleString.of(ExternalAccount.nameIn(user)).equals(queue.getUser())
                                        || security.missingPermission(user, queue.getAddress(), CheckType.CONSUME)
                                                .isEmpty());
    }

    private boolean hasCreatedQueues(String user, String clientId, Set<String> filters) {
        var name = SimpleString.of(ExternalAccount.nameIn(user));
        var own = filters.stream()
                .filter(filter -> !MQTTUtil.isSharedSubscription(filter))
                .flatMap(filter -> subscriptions.queue(clientId, filter).stream())
                .toList();
        return !own.isEmpty() && own.stream().allMatch(queue -> name.equals(queue.getUser()));
    }
}
