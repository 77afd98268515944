/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;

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
        return logged(account, permission, address, findMissingPermission(account, permission, address, false));
    }

    /** Works like {@link #missingPermission} for the queue with this {@linkplain QueueAddress#destinationOf destination}. */
    public Optional<String> missingOnQueue(String account, Permission permission, SimpleString destination) {
        return logged(account, permission, destination, findMissingPermission(account, permission, destination, true));
    }

    /** Works like {@link #missingPermission}, but logs no denial. */
    public boolean allows(String account, Permission permission, SimpleString address) {
        return findMissingPermission(account, permission, address, false).isEmpty();
    }

    /** Works like {@link #missingOnQueue}, but logs no denial. */
    public boolean allowsOnQueue(String account, Permission permission, SimpleString destination) {
        return findMissingPermission(account, permission, destination, true).isEmpty();
    }

    private Optional<String> logged(
            String account, Permission permission, SimpleString address, Optional<String> lacking) {
        if (permission != Permission.SEE) {
            lacking.ifPresent(missing -> security.logDenial(account, "a CMQ client", missing, address.toString()));
        }
        return lacking;
    }

    public TenantName tenantOf(String account) {
        return security.tenantOf(account);
    }

    public boolean isViewer(String account) {
        return security.accounts().find(account).filter(Credential::isViewer).isPresent();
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

    private Optional<String> findMissingPermission(
            String account, Permission permission, SimpleString name, boolean isQueue) {
        var address = isQueue ? CompositeAddress.extractAddressName(name) : name;
        if ((permission == Permission.SEE || permission == Permission.TRACE) && security.isViewerOf(account, address)) {
            return Optional.empty();
        }
        Function<CheckType, Optional<String>> missing = type -> {
            // The producer of a plain queue names only its address.
            var namesQueue = isQueue && (type != CheckType.SEND || CompositeAddress.isFullyQualified(name));
            return security.missingPermission(
                    account, address, namesQueue ? CompositeAddress.extractQueueName(name) : null, List.of(type));
        };
        return switch (permission) {
            case SEND -> missing.apply(CheckType.SEND);
            case RECEIVE, TRACE -> missing.apply(CheckType.CONSUME);
            case BROWSE -> missing.apply(CheckType.CONSUME).flatMap(consume -> missing.apply(CheckType.BROWSE));
            case CREATE ->
                missing.apply(CheckType.CREATE_DURABLE_QUEUE)
                        .or(() -> server.getAddressInfo(address) == null
                                ? missing.apply(CheckType.CREATE_ADDRESS)
                                : Optional.empty());
            case CHANGE -> missing.apply(CheckType.CREATE_DURABLE_QUEUE).or(() -> missing.apply(CheckType.CONSUME));
            case DELETE ->
                missing.apply(CheckType.DELETE_DURABLE_QUEUE).or(() -> missing.apply(CheckType.DELETE_ADDRESS));
            case SEE ->
                Stream.of(CheckType.SEND, CheckType.CONSUME, CheckType.BROWSE, CheckType.CREATE_DURABLE_QUEUE)
                                .map(missing)
                                .anyMatch(Optional::isEmpty)
                        ? Optional.empty()
                        : Optional.of("send, consume or browse");
        };
    }
}
