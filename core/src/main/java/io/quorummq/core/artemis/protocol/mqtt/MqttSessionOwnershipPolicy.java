/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalAccount;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;

/** Decides which credential may use an MQTT session, whether to resume it, take over its connection or discard it. */
record MqttSessionOwnershipPolicy(
        SubscriptionStore subscriptions,
        SpreadSubscriptions spread,
        CredentialSecurityManager security,
        Credentials credentials) {
    /**
     * Returns whether the user may use the session. A session that was stored without an owner, or whose owner has been
     * removed, passes to the first credential that may consume its messages.
     */
    boolean allows(String user, MqttClientSession session) throws Exception {
        var owner = session.owner();
        if (owner != null && credentials.find(owner).isPresent()) {
            return owner.equals(user);
        }
        var filters = subscriptions.filters(session.clientId());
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
}
