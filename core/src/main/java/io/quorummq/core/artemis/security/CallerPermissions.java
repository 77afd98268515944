/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.Permission;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Checks the permissions of CMQ callers on queues and topics. A credential has the same permissions as it has over JMS.
 */
public final class CallerPermissions {
    private final ActiveMQServer server;
    private final CredentialSecurityManager security;

    public CallerPermissions(ActiveMQServer server, CredentialSecurityManager security) {
        this.server = server;
        this.security = security;
    }

    /**
     * Returns the permission, by its name in broker.xml, that the credential lacks for this operation on the address.
     * Returns an empty result if the operation is allowed.
     */
    public Optional<String> missingPermission(String account, Permission permission, SimpleString address) {
        var lacking = findMissingPermission(account, permission, address);
        if (permission != Permission.SEE) {
            lacking.ifPresent(missing -> security.logDenial(account, "a CMQ client", missing, address.toString()));
        }
        return lacking;
    }

    public TenantName tenantOf(String account) {
        return security.tenantOf(account);
    }

    /** Returns whether the credential with this ID may manage the whole broker. */
    public boolean mayManage(String account) {
        return security.missingPermission(account, server.getConfiguration().getManagementAddress(), CheckType.MANAGE)
                .isEmpty();
    }

    /**
     * Returns whether the credential may see all clients of its own tenant. For the default tenant, this is the same as
     * managing the whole broker.
     */
    public boolean mayManageItsTenant(String account) {
        var own = tenantOf(account)
                .addressOf(server.getConfiguration().getManagementAddress().toString());
        return security.missingPermission(account, SimpleString.of(own), CheckType.MANAGE)
                .isEmpty();
    }

    private Optional<String> findMissingPermission(String account, Permission permission, SimpleString address) {
        return switch (permission) {
            case SEND -> security.missingPermission(account, address, CheckType.SEND);
            case RECEIVE -> security.missingPermission(account, address, CheckType.CONSUME);
            case BROWSE ->
                security.missingPermission(account, address, CheckType.CONSUME)
                        .flatMap(consume -> security.missingPermission(account, address, CheckType.BROWSE));
            case CREATE ->
                server.getAddressInfo(address) == null
                        ? security.missingPermission(
                                account, address, CheckType.CREATE_DURABLE_QUEUE, CheckType.CREATE_ADDRESS)
                        : security.missingPermission(account, address, CheckType.CREATE_DURABLE_QUEUE);
            case CHANGE ->
                security.missingPermission(account, address, CheckType.CREATE_DURABLE_QUEUE, CheckType.CONSUME);
            case DELETE ->
                security.missingPermission(account, address, CheckType.DELETE_DURABLE_QUEUE, CheckType.DELETE_ADDRESS);
            case SEE ->
                Stream.of(CheckType.SEND, CheckType.CONSUME, CheckType.BROWSE, CheckType.CREATE_DURABLE_QUEUE)
                                .anyMatch(any -> security.missingPermission(account, address, any)
                                        .isEmpty())
                        ? Optional.empty()
                        : Optional.of("send, consume or browse");
        };
    }
}
