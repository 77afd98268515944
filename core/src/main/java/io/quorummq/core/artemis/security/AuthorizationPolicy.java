/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.tenant.ShardBoundary;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.credential.Credential;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.SecurityFormatter;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates {@code <security-settings>} as Artemis does, and adds the checks that Artemis omits. Whatever no role of a
 * credential grants is denied.
 */
public final class AuthorizationPolicy {
    /**
     * The prefix of the addresses for mirroring and federation. A client that may send to them can make the broker do
     * anything.
     */
    private static final String BETWEEN_BROKERS = "$ACTIVEMQ_ARTEMIS_";

    private static final String ADVISORIES = "ActiveMQ.Advisory.";
    private static final Set<CheckType> READS = Set.of(CheckType.CONSUME, CheckType.BROWSE);

    private final TenantResolver owners;
    private final ShardBoundary boundary;
    private final Supplier<ActiveMQServer> server;
    private final TemporaryQueueExemption temporaryQueues;
    private final AddressRolePermissions addressRoles;

    /**
     * Creates the permissions for a configuration.
     *
     * @param shard the number of the engine's shard
     * @param server supplies the server when an operation is checked
     */
    public AuthorizationPolicy(Configuration configuration, int shard, Supplier<ActiveMQServer> server) {
        this.owners = new TenantResolver(shard, configuration);
        this.boundary = new ShardBoundary(owners, configuration);
        this.server = server;
        this.addressRoles = new AddressRolePermissions(server);
        this.temporaryQueues = new TemporaryQueueExemption(server);
    }

    /** Returns whether the configuration defines security settings, without which only built-in roles have an effect. */
    public static boolean areConfiguredIn(Configuration configuration) {
        // Plugins come first, because getSecurityRoles makes them contact their servers.
        return !configuration.getSecuritySettingPlugins().isEmpty()
                || !configuration.getSecurityRoles().isEmpty();
    }

    /**
     * Returns whether the credential may perform the operation.
     *
     * @param granted the roles that the security setting for this address defines
     * @param queue the queue on this address that the operation applies to, if any
     */
    boolean allow(
            Credential credential, Set<Role> granted, CheckType permission, String address, @Nullable String queue) {
        return isVisibleTo(credential, address)
                && (rolesAllow(credential, granted, permission, address)
                        || (!address.startsWith(BETWEEN_BROKERS)
                                && (addressRoles.allow(credential, permission, address, queue)
                                        || temporaryQueues.exempt(credential, permission, address))));
    }

    /**
     * Returns whether the operation is allowed only by the exemption for temporary queues and not by any role of the
     * credential.
     */
    boolean isOnlyExempt(Credential credential, CheckType permission, String address) {
        return !credential.isUnlimited()
                && temporaryQueues.exempt(credential, permission, address)
                && !rolesAllow(credential, permission, address)
                && !addressRoles.allow(credential, permission, address, null);
    }

    /** Returns whether the credential's roles allow creating exactly this queue, without the exemption for temporary ones. */
    boolean allowCreating(Credential credential, QueueConfiguration queue) {
        var address = queue.getAddress().toString();
        return rolesAllow(credential, permissionToCreate(queue), address)
                || addressRoles.allowCreating(credential, queue);
    }

    static CheckType permissionToCreate(QueueConfiguration queue) {
        return queue.isDurable() ? CheckType.CREATE_DURABLE_QUEUE : CheckType.CREATE_NON_DURABLE_QUEUE;
    }

    TemporaryQueueExemption temporaryQueues() {
        return temporaryQueues;
    }

    private boolean rolesAllow(Credential credential, CheckType permission, String address) {
        return rolesAllow(credential, server.get().getSecurityRepository().getMatch(address), permission, address);
    }

    private boolean rolesAllow(Credential credential, Set<Role> granted, CheckType permission, String address) {
        if (credential.isUnlimited()) {
            return true;
        }
        if (address.startsWith(BETWEEN_BROKERS)) {
            return false;
        }
        return isGranted(credential, granted, permission) && allowsAllOf(credential, permission, address);
    }

    /** Works like {@link #allow}, but looks up the security setting for the address. */
    boolean allow(Credential credential, CheckType permission, SimpleString address) {
        return credential.isUnlimited()
                ? isVisibleTo(credential, address.toString())
                : allow(
                        credential,
                        server.get().getSecurityRepository().getMatch(address.toString()),
                        permission,
                        address.toString(),
                        null);
    }

    /**
     * Checks an operation on one queue as Artemis does for a client. A setting for exactly {@code address::queue} replaces
     * that of the address.
     */
    boolean allow(Credential credential, CheckType permission, SimpleString address, @Nullable SimpleString queue) {
        if (queue == null
                || credential.isUnlimited()
                || permission == CheckType.CREATE_ADDRESS
                || permission == CheckType.DELETE_ADDRESS) {
            return allow(credential, permission, address);
        }
        var settings = server.get().getSecurityRepository();
        var bare = address.toString();
        var qualified = CompositeAddress.toFullyQualified(bare, queue.toString());
        return allow(
                credential,
                settings.getMatch(settings.containsExactMatch(qualified) ? qualified : bare),
                permission,
                bare,
                null);
    }

    public TenantResolver owners() {
        return owners;
    }

    ShardBoundary boundary() {
        return boundary;
    }

    /**
     * Returns whether the address is visible to the credential at all, regardless of its roles. A credential sees the
     * addresses of its own tenant, and an operator sees all addresses. No credential sees those of a tenant that lives on a different shard.
     */
    boolean isVisibleTo(Credential credential, String address) {
        if (!credential.tenant().isDefault()) {
            return owners.of(address).equals(credential.tenant()) && !owners.isForeign(credential.tenant());
        }
        if (!owners.isMultiTenant()) {
            return true;
        }
        var owner = owners.of(address);
        return owner.isDefault()
                ? !exposesAllTenants(address) || isOperator(credential)
                : !owners.isForeign(owner) && isOperator(credential);
    }

    /** Returns whether the role {@link Credential#VIEWER} shows the address to the credential. */
    boolean isViewerOf(Credential credential, String address) {
        return credential.isViewer()
                && (isVisibleTo(credential, address)
                        || (credential.tenant().isDefault() && !owners.isForeign(owners.of(address))));
    }

    boolean isOperator(Credential credential) {
        if (!credential.tenant().isDefault()) {
            return false;
        }
        var management = server.get().getConfiguration().getManagementAddress().toString();
        return rolesAllow(credential, CheckType.MANAGE, management);
    }

    private boolean exposesAllTenants(String address) {
        var configuration = server.get().getConfiguration();
        var wildcards = configuration.getWildcardConfiguration();
        var notifications = configuration.getManagementNotificationAddress().toString();
        if (!wildcards.isWild(address)) {
            // The advisories for temporary destinations are exempt, because ActiveMQ Classic clients cannot connect
            // without them.
            return address.equals(notifications)
                    || (address.startsWith(ADVISORIES) && !address.startsWith(ADVISORIES + "Temp"));
        }
        var wanted = new AddressPattern(address, wildcards);
        return TenantResolver.spansAllTenants(address, wildcards)
                || Stream.of(notifications, ADVISORIES + wildcards.getAnyWords())
                        .anyMatch(match -> wanted.overlaps(new AddressPattern(match, wildcards)));
    }

    static boolean isGranted(Credential credential, Set<Role> granted, CheckType permission) {
        for (var role : granted) {
            if (permission.hasRole(role) && credential.roles().contains(role.getName())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the credential may read from every address that a wildcard address matches. Artemis treats
     * {@code #} like any other address and would let its consumers read restricted addresses.
     */
    private boolean allowsAllOf(Credential credential, CheckType permission, String address) {
        if (!READS.contains(permission)) {
            return true;
        }
        var configuration = server.get().getConfiguration();
        var wildcards = configuration.getWildcardConfiguration();
        var wanted = new AddressPattern(address, wildcards);
        if (!wanted.isWildcard()) {
            return true;
        }
        var settings = settings().entrySet().stream()
                .collect(Collectors.toMap(
                        setting -> new AddressPattern(setting.getKey(), wildcards), Map.Entry::getValue));
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().overlaps(wanted))
                .filter(setting -> settings.keySet().stream()
                        .noneMatch(closer -> closer.covers(wanted)
                                && setting.getKey().covers(closer)
                                && !closer.covers(setting.getKey())))
                .allMatch(setting -> isGranted(credential, setting.getValue(), permission));
    }

    /**
     * Returns the roles for each address match, for checking read access. Stored settings, which an administrator
     * created or which were imported, override those in broker.xml.
     */
    private Map<String, Set<Role>> settings() {
        var settings = new HashMap<>(server.get().getConfiguration().getSecurityRoles());
        try {
            for (var stored : server.get().getStorageManager().recoverSecuritySettings()) {
                settings.put(
                        stored.getAddressMatch().toString(),
                        SecurityFormatter.createSecurity(
                                "", stored.getConsumeRoles(), "", "", "", "", "", stored.getBrowseRoles(), "", ""));
            }
        } catch (Exception e) {
            throw new IllegalStateException("failed to read the stored security settings", e);
        }
        return settings;
    }

    /** Returns the name of the permission in broker.xml, such as {@code createDurableQueue}. */
    public static String name(CheckType permission) {
        var words = permission.name().split("_", -1);
        return words[0].toLowerCase(Locale.ROOT)
                + Arrays.stream(words)
                        .skip(1)
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
    }
}
