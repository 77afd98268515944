/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ExternalAccount;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;

/**
 * Reserves subscription queues and temporary destinations for the user who created them, in addition to the permissions on their
 * addresses. A manager of the tenant may use them too, and a grant for its name shares a subscription.
 */
public record QueueOwnershipPolicy(ActiveMQServer server) implements ActiveMQServerQueuePlugin {
    private static final String MANAGE = "manage";

    /** Makes the client's user the owner of a temporary destination that has none. Other addresses are ignored. */
    public void claim(SimpleString address, SecurityAuth client) {
        var user = CredentialSecurityManager.idOf(client);
        if (user != null) {
            security().temporaryQueues().claim(address, ExternalAccount.nameIn(Accounts.idOf(user)));
        }
    }

    /** Rejects a client that may not consume from, browse or delete the queue. */
    public void check(SecurityAuth client, Queue queue, CheckType permission) throws ActiveMQSecurityException {
        if (isGovernedByMqttSession(client, queue)) {
            return;
        }
        var account = CredentialSecurityManager.accountOf(client);
        var missing = missingPermission(account, queue, permission);
        if (missing.isPresent()) {
            throw denial(client, missing.get(), queue.getName());
        }
    }

    /** Rejects a queue at another user's temporary destination, because it would take a share of the messages. */
    public void checkNewQueueAt(SimpleString address, SecurityAuth client) throws ActiveMQSecurityException {
        var owner = security().temporaryQueues().ownerOf(address);
        if (owner.isPresent() && !actsFor(CredentialSecurityManager.accountOf(client), owner.get())) {
            throw denial(client, MANAGE, address);
        }
    }

    private ActiveMQSecurityException denial(SecurityAuth client, String permission, SimpleString name) {
        var user = Accounts.idOf(CredentialSecurityManager.accountOf(client));
        security().logDenial(user, client.getRemotingConnection().getRemoteAddress(), permission, name.toString());
        return new ActiveMQSecurityException(
                "User " + user + " lacks permission " + permission + " on " + name + ", which belongs to another user");
    }

    /** An MQTT session has an owner of its own, and the queue of each subscription is checked when it is added. */
    private static boolean isGovernedByMqttSession(SecurityAuth client, Queue queue) {
        return queue.getRoutingType() == RoutingType.MULTICAST
                && !queue.isTemporary()
                && String.valueOf(client.getRemotingConnection().getProtocolName())
                        .startsWith("MQTT");
    }

    /**
     * Returns the permission on the queue's name that the account lacks because the queue belongs to another user.
     *
     * @param account empty for this process itself
     */
    public Optional<String> missingPermission(String account, Queue queue, CheckType permission) {
        var temporaryOwner = security().temporaryQueues().ownerOf(queue.getAddress());
        var isSubscription = temporaryOwner.isEmpty() && queue.getRoutingType() == RoutingType.MULTICAST;
        var owner = temporaryOwner.or(() -> Optional.ofNullable(queue.getUser())
                .filter(creator -> (isSubscription || queue.isTemporary()) && !queue.isConfigurationManaged())
                .map(creator -> ExternalAccount.nameIn(creator.toString())));
        if (owner.isEmpty() || actsFor(account, owner.get())) {
            return Optional.empty();
        }
        if (!isSubscription) {
            return Optional.of(MANAGE);
        }
        var user = security().accounts().find(account);
        return user.isPresent() && isShared(user.get(), queue, permission) ? Optional.empty() : Optional.of("consume");
    }

    private boolean actsFor(String account, String owner) {
        return account.isEmpty()
                || !server.getSecurityStore().isSecurityEnabled()
                || ExternalAccount.nameIn(Accounts.idOf(account)).equals(owner)
                || new CallerPermissions(server, security()).mayManageItsTenant(account);
    }

    private boolean isShared(Credential user, Queue queue, CheckType permission) {
        return hasOnName(user, queue, CheckType.CONSUME)
                || hasOnName(user, queue, permission)
                || Stream.of(QueueAddress.qualifiedName(queue).toString(), queue.getAddress() + "." + queue.getName())
                        .anyMatch(match -> isGrantedExactly(user, match, permission));
    }

    /** The random name of a non-durable subscription has the form that needs no permission. */
    private boolean hasOnName(Credential user, Queue queue, CheckType permission) {
        var name = queue.getName();
        return security().missingPermission(user.account(), name, permission).isEmpty()
                && !security().isOnlyExempt(user.account(), permission, name);
    }

    private boolean isGrantedExactly(Credential user, String match, CheckType permission) {
        var settings = server.getSecurityRepository();
        return settings.containsExactMatch(match)
                && settings.getMatch(match).stream()
                        .anyMatch(
                                role -> permission.hasRole(role) && user.roles().contains(role.getName()));
    }

    @Override
    public void beforeDestroyQueue(
            Queue queue,
            @Nullable SecurityAuth client,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress)
            throws ActiveMQSecurityException {
        if (client != null) {
            check(
                    client,
                    queue,
                    queue.isDurable() ? CheckType.DELETE_DURABLE_QUEUE : CheckType.DELETE_NON_DURABLE_QUEUE);
        }
    }

    private CredentialSecurityManager security() {
        return CredentialSecurityManager.of(server);
    }
}
