/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Permission;
import io.quorummq.core.management.CallerRights;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * Tells what an {@link OperatorAccess} allows.
 *
 * @param moveSources returns the destination of the queue from which the move with an ID takes messages
 */
record OperatorRights(OperatorAccess operator, Function<String, Optional<SimpleString>> moveSources)
        implements CallerRights {
    @Override
    public Set<Permission> onQueue(String name) {
        return operator.findNamed(addressOf(name))
                .map(queue -> those(permission -> operator.allows(permission, queue)))
                .orElse(Set.of());
    }

    @Override
    public Set<Permission> onTopic(String name) {
        var address = SimpleString.of(addressOf(name));
        return those(permission -> operator.allowsOnTopic(permission, address));
    }

    private String addressOf(String name) {
        return operator.tenant().orElse(TenantName.DEFAULT).addressOf(name);
    }

    private static Set<Permission> those(Predicate<Permission> isAllowed) {
        return Stream.of(Permission.values()).filter(isAllowed).collect(Collectors.toSet());
    }

    @Override
    public boolean mayRedriveTo(String source) {
        return operator.findOrigin(addressOf(source))
                .map(queue -> operator.allows(Permission.SEND, queue))
                .orElse(true);
    }

    @Override
    public boolean mayCancel(String moveId) {
        return moveSources
                .apply(moveId)
                .filter(source -> operator.allowsOnQueue(Permission.RECEIVE, source))
                .isPresent();
    }

    @Override
    public boolean managesClients() {
        return operator.isManager();
    }

    @Override
    public boolean mayCloseConnectionsOf(String user) {
        return operator.managesClientsOf(user);
    }

    @Override
    public boolean mayCloseConsumersOf(String user) {
        return operator.managesConsumersOf(user);
    }

    @Override
    public boolean seesWholeTenant() {
        return operator.seesAllClients();
    }
}
