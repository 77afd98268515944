/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionOwner;
import io.quorummq.core.topic.SubscriptionOwners;
import java.util.Optional;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** Checks the owners of subscriptions against the current users and permissions. Nothing is cached, as for a send. */
record EngineSubscriptionOwners(ActiveMQServer server) implements SubscriptionOwners {
    @Override
    public boolean isBuiltIn(String account) {
        return find(account).filter(user -> !user.isExternal()).isPresent();
    }

    @Override
    public boolean isExternal(String account) {
        return find(account).filter(Credential::isExternal).isPresent();
    }

    @Override
    public boolean isAdministrator(String account) {
        return find(account).filter(Credential::isAdministrator).isPresent();
    }

    private Optional<Credential> find(String account) {
        return security().accounts().find(account);
    }

    @Override
    public SubscriptionOwner ownerFor(String account) {
        return new SubscriptionOwner(account, security().accounts().serialOf(account));
    }

    @Override
    public boolean isManager(String account) {
        return new CallerPermissions(server, security()).mayManageItsTenant(account);
    }

    @Override
    public Optional<String> holdReason(Subscription subscription) {
        var owner = subscription.owner().orElse(null);
        if (owner == null) {
            return Optional.empty();
        }
        var user = find(owner.account()).orElse(null);
        if (user == null) {
            return Optional.of("its owner " + owner.id() + " does not exist");
        }
        if (!security().accounts().serialOf(owner.account()).equals(owner.serial())) {
            return Optional.of("the present user " + owner.id() + " was created after its owner of that name");
        }
        if (user.isExternal() && !security().accounts().externalLogins().isEnabled()) {
            return Optional.of("its owner " + owner.id() + " is an external user, and external logins are disabled");
        }
        return security()
                .missingPermission(owner.account(), TopicCatalog.addressOf(subscription.topic()), CheckType.CONSUME)
                .map(missing -> "its owner " + owner.id() + " lacks the permission " + missing + " on the topic");
    }

    private CredentialSecurityManager security() {
        return CredentialSecurityManager.of(server);
    }
}
