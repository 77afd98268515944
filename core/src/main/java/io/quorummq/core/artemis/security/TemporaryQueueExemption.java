/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.credential.Credential;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.utils.UUID;

/**
 * Implements the exemption that lets clients use temporary queues without a permission, because no security setting can
 * anticipate the name of a reply queue. Artemis does not say whether a queue is temporary when it checks the permission
 * to create it, so the exemption is based on the form of the address, and {@link TemporaryQueueCreationPolicy} rejects queues that are
 * not temporary.
 */
final class TemporaryQueueExemption {
    private static final Set<CheckType> EXEMPT = Set.of(
            CheckType.CREATE_ADDRESS,
            CheckType.CREATE_NON_DURABLE_QUEUE,
            CheckType.DELETE_ADDRESS,
            CheckType.DELETE_NON_DURABLE_QUEUE,
            CheckType.SEND,
            CheckType.CONSUME,
            CheckType.BROWSE);

    /**
     * Matches an OpenWire connection ID followed by a counter. The ID begins with {@code ID:} and a host name, or with
     * a prefix that the client sets.
     */
    private static final Pattern OPENWIRE =
            Pattern.compile(".{0,300}-\\d{1,19}-\\d{1,19}-\\d{1,19}:\\d{1,19}:\\d{1,19}");

    /** A user with no other role has nothing to send or to reply to. */
    private static final Set<String> READ_ONLY = Set.of(Credential.VIEWER);

    private final Supplier<ActiveMQServer> server;

    /** The user name of the creator of each temporary destination. An entry ends with Artemis' object for the address. */
    private final Map<AddressInfo, String> owners = Collections.synchronizedMap(new WeakHashMap<>());

    TemporaryQueueExemption(Supplier<ActiveMQServer> server) {
        this.server = server;
    }

    /** Returns whether the exemption allows the operation. Users other than the owner of the address can only send. */
    boolean exempt(Credential credential, CheckType permission, String address) {
        if (!EXEMPT.contains(permission) || !isGenerated(address) || READ_ONLY.containsAll(credential.roles())) {
            return false;
        }
        var known = server.get().getAddressInfo(SimpleString.of(address));
        if (permission == CheckType.SEND
                && hasDottedPrefix(address)
                && (known == null || hasWildcardSubscriber(address))) {
            return false;
        }
        return (known == null || known.isTemporary())
                && (permission == CheckType.SEND || known == null || mayUse(credential, known));
    }

    private boolean mayUse(Credential credential, AddressInfo address) {
        return owners.getOrDefault(address, credential.userName()).equals(credential.userName());
    }

    void claim(SimpleString address, String userName) {
        temporary(address).ifPresent(known -> owners.putIfAbsent(known, userName));
    }

    Optional<String> ownerOf(SimpleString address) {
        return temporary(address).map(owners::get);
    }

    /** The first non-durable subscriber of a new topic makes its address temporary too, so the name must be a generated one. */
    private Optional<AddressInfo> temporary(SimpleString address) {
        return Optional.ofNullable(server.get().getAddressInfo(address))
                .filter(known -> known.isTemporary() && isGenerated(address.toString()));
    }

    /** Whether client libraries generate names of this form. None is a wildcard, or lies below an internal address. */
    boolean isGenerated(String name) {
        if (UUID.isUUID(name)) {
            return true;
        }
        var wildcards = server.get().getConfiguration().getWildcardConfiguration();
        return OPENWIRE.matcher(name).matches()
                && !wildcards.isWild(name)
                && !(name.startsWith("$") && hasDottedPrefix(name));
    }

    /** Whether the client has set a prefix that can place the name below an application's address. */
    private boolean hasDottedPrefix(String name) {
        var wildcards = server.get().getConfiguration().getWildcardConfiguration();
        return !name.startsWith("ID:") && name.indexOf(wildcards.getDelimiter()) >= 0;
    }

    /** Whether a subscription such as {@code orders.#} would receive what is sent to this address. */
    private boolean hasWildcardSubscriber(String address) {
        var wildcards = server.get().getConfiguration().getWildcardConfiguration();
        var target = new AddressPattern(address, wildcards);
        return server.get()
                .getPostOffice()
                .getAllBindings()
                .map(binding -> binding.getAddress().toString())
                .filter(bound -> wildcards.isWild(bound) && !TenantResolver.spansAllTenants(bound, wildcards))
                .anyMatch(bound -> new AddressPattern(bound, wildcards).overlaps(target));
    }
}
