/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * Determines which queues one credential may manage.
 *
 * @param account the credential's account, or empty for this process itself
 * @param tenant the tenant that access is restricted to, or empty for all tenants
 */
record OperatorAccess(
        ActiveMQServer server,
        CallerPermissions permissions,
        String account,
        TenantEngine tenants,
        Optional<TenantName> tenant) {
    /** Returns the ID of the credential, without the roles that the account of an external user includes. */
    String userId() {
        return Accounts.idOf(account);
    }

    Stream<Queue> queues() {
        return visibleQueues(server.getPostOffice().getAllBindings());
    }

    Stream<Queue> queuesNamed(String name) {
        return visibleQueues(Stream.ofNullable(server.getPostOffice().getBinding(SimpleString.of(name))))
                .filter(queue -> queue.getName().toString().equals(name));
    }

    private Stream<Queue> visibleQueues(Stream<Binding> bindings) {
        var seesAll = seesAllClients();
        return bindings.map(Binding::getBindable)
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast)
                // Only managers and viewers see temporary queues, because anyone who knows the name of one can send to
                // it.
                .filter(queue -> isClientQueue(queue)
                        && (queue.isTemporary()
                                ? seesAll && isInTenant(queue.getAddress())
                                : canSeeQueue(QueueAddress.destinationOf(queue))));
    }

    private static boolean isClientQueue(Queue queue) {
        return !queue.isInternalQueue() && InternalQueues.of(queue.getName()).isEmpty();
    }

    /** Returns the queue named by a request parameter, after checking the given permission on it. */
    Queue queue(String parameter, String name, Permission permission) {
        var queue = findNamed(name).orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because(parameter, shown(name)));
        requireOnQueue(parameter, name, permission, queue);
        return queue;
    }

    /** Checks a permission on the queue, and that it does not belong to another user. */
    void requireOnQueue(String parameter, String name, Permission permission, Queue queue) {
        requireOnQueue(parameter, name, permission, QueueAddress.destinationOf(queue));
        reject(parameter, name, missingOwnership(permission, queue));
    }

    private Optional<String> missingOwnership(Permission permission, Queue queue) {
        if (permission == Permission.SEND || permission == Permission.SEE) {
            return Optional.empty();
        }
        var type = switch (permission) {
            case BROWSE -> CheckType.BROWSE;
            case DELETE -> CheckType.DELETE_DURABLE_QUEUE;
            default -> CheckType.CONSUME;
        };
        return new QueueOwnershipPolicy(server).missingPermission(account, queue, type);
    }

    /** Returns the queue named by a request parameter, without checking any permission. */
    Optional<Queue> findNamed(String name) {
        return find(name).or(() -> withoutPrefix(name).flatMap(this::find));
    }

    /**
     * Returns the other name that an address of the tenant can mean. Temporary queues have no tenant prefix, objects of broker.xml may not
     * have one, and an address can spell it in another letter case. A name that still has the prefix would be that of another object.
     */
    Optional<String> withoutPrefix(String address) {
        return tenant.flatMap(own ->
                Optional.of(own.nameOf(address)).filter(name -> own.nameOf(name).equals(name)));
    }

    /** Returns the queue to which a dead letter with this origin may return. A producer can claim any origin. */
    Optional<Queue> findOrigin(String name) {
        return Optional.ofNullable(server.locateQueue(name))
                .filter(queue -> isInTenant(queue.getAddress())
                        && (isClientQueue(queue) || InternalQueues.PUSH.include(queue.getName())));
    }

    private Optional<Queue> find(String name) {
        return Optional.ofNullable(server.locateQueue(name))
                .filter(queue -> isClientQueue(queue)
                        && isInTenant(queue.getAddress())
                        && queue.getName().toString().equals(name));
    }

    /** Returns the tenant's topic with exactly this address, without checking any permission. */
    Optional<AddressInfo> findTopic(String name) {
        return Optional.ofNullable(server.getAddressInfo(SimpleString.of(name)))
                .filter(address -> address.getName().toString().equals(name)
                        && address.getRoutingTypes().contains(RoutingType.MULTICAST)
                        && !address.isTemporary()
                        && !address.isInternal()
                        && !address.getName().equals(server.getConfiguration().getManagementNotificationAddress())
                        && isInTenant(address.getName()));
    }

    void require(String parameter, String value, Permission permission, SimpleString address) {
        reject(parameter, value, missingPermission(permission, address));
    }

    /** Checks a permission on the queue with this {@linkplain QueueAddress#destinationOf destination}. */
    void requireOnQueue(String parameter, String value, Permission permission, SimpleString destination) {
        reject(parameter, value, missingOnQueue(permission, destination));
    }

    /** Returns whether the credential may consume from the queue, without logging a denial. */
    boolean mayConsume(String name) {
        return findNamed(name)
                .filter(queue -> allows(Permission.RECEIVE, queue))
                .isPresent();
    }

    /** Returns whether {@link #requireOnQueue(String, String, Permission, Queue)} would pass, without logging a denial. */
    boolean allows(Permission permission, Queue queue) {
        return allowsOnQueue(permission, QueueAddress.destinationOf(queue))
                && missingOwnership(permission, queue).isEmpty();
    }

    boolean allowsOnQueue(Permission permission, SimpleString destination) {
        return account.isEmpty() || permissions.allowsOnQueue(account, permission, destination);
    }

    boolean allowsOnTopic(Permission permission, SimpleString address) {
        return account.isEmpty() || permissions.allows(account, permission, address);
    }

    boolean canSeeQueue(SimpleString destination) {
        return isInTenant(CompositeAddress.extractAddressName(destination))
                && missingOnQueue(Permission.SEE, destination).isEmpty();
    }

    private Optional<String> missingOnQueue(Permission permission, SimpleString destination) {
        return account.isEmpty() ? Optional.empty() : permissions.missingOnQueue(account, permission, destination);
    }

    /** Returns an address as the caller's tenant names it. */
    String shown(String address) {
        return tenant.orElse(TenantName.DEFAULT).nameOf(address);
    }

    private void reject(String parameter, String value, Optional<String> lacking) {
        lacking.ifPresent(missing -> {
            throw CmqError.NO_PERMISSION.because(
                    parameter, shown(value), "names on which a role of this SecretId has the permission " + missing);
        });
    }

    boolean has(Permission permission, SimpleString address) {
        return missingPermission(permission, address).isEmpty();
    }

    boolean canSee(SimpleString address) {
        return isInTenant(address) && has(Permission.SEE, address);
    }

    boolean isInTenant(SimpleString address) {
        return tenant.isEmpty() || tenant.get().equals(tenants.owners().of(address.toString()));
    }

    /** Returns whether the user belongs to the tenant. */
    boolean isTenantUser(String user) {
        return tenant.isEmpty() || tenant.get().equals(permissions.tenantOf(user));
    }

    /** Returns whether the credential may list and close the connections of the user. */
    boolean managesClientsOf(String user) {
        return isTenantUser(user) && (user.equals(userId()) || isManager());
    }

    boolean managesConsumersOf(String user) {
        return managesClientsOf(user) || managesAllTenants();
    }

    boolean managesAllTenants() {
        return account.isEmpty() || (permissions.tenantOf(account).isDefault() && permissions.mayManage(account));
    }

    boolean seesAllClients() {
        return isManager() || isViewer();
    }

    boolean isViewer() {
        return !account.isEmpty() && permissions.isViewer(account);
    }

    boolean isManager() {
        return account.isEmpty() || permissions.mayManageItsTenant(account);
    }

    private Optional<String> missingPermission(Permission permission, SimpleString address) {
        return account.isEmpty() ? Optional.empty() : permissions.missingPermission(account, permission, address);
    }
}
