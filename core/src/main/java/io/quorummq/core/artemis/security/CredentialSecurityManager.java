/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.tenant.ForeignTenantException;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.artemis.tenant.WrongShardException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.FailedLoginPacer;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.tenant.TenantName;
import java.security.Principal;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.invm.InVMConnection;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager5;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes Artemis clients against QuorumMQ's credentials. For every protocol, the secretId is the
 * user name and the secretKey is the password. {@link AuthorizationPolicy} are granted to the roles of a credential.
 *
 * <p>An in-process connection without a user name belongs to the node itself or to a plugin. It does not have to
 * authenticate and has all permissions. Every other connection needs a credential or an external login. The sessions of an
 * external user have its {@linkplain #idOf ID} as their user name, whatever name the client sent.
 *
 * <p>Artemis calls this manager for each login and again for each permission check, including the one for each message,
 * so a changed credential also applies to open connections.
 */
public final class CredentialSecurityManager implements ActiveMQSecurityManager5 {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialSecurityManager.class);
    private static final String OTHER_SHARD = "the connection is served by a shard that does not serve this user";

    /** MQTT client IDs, and the queues named after them, share one namespace. */
    private static final String MQTT_OF_TENANT = "MQTT is available only to the default tenant";

    private static final Subject INTERNAL = new Subject(
            true, Set.<Principal>of(new UserPrincipal("internal"), new InProcessPrincipal()), Set.of(), Set.of());

    private final Credentials credentials;
    private final EngineAccounts accounts;
    private final AuthorizationPolicy permissions;
    private final PasswordVerifier passwords;
    private final ScramSecrets scramSecrets;
    private final RejectionLog refusals;
    private final RejectionLog denials;
    private final FailedLoginPacer pacer = new FailedLoginPacer(System::nanoTime);
    private final GuessLimiter guesses = new GuessLimiter(System::nanoTime);

    /**
     * Creates the manager. The random source salts the SCRAM secrets, and the clock is used to rate-limit log lines
     * about rejected logins and operations.
     */
    public CredentialSecurityManager(
            Credentials credentials, AuthorizationPolicy permissions, InstantSource clock, SecureRandom random) {
        this.credentials = credentials;
        this.accounts = new EngineAccounts(credentials);
        this.permissions = permissions;
        this.passwords = new PasswordVerifier(random);
        this.scramSecrets = new ScramSecrets(credentials, random);
        this.refusals = new RejectionLog("Login", clock);
        this.denials = new RejectionLog("Operation", clock);
    }

    /** Returns the manager of an engine's server. */
    public static CredentialSecurityManager of(ActiveMQServer server) {
        return (CredentialSecurityManager) server.getSecurityManager();
    }

    @Override
    public @Nullable Subject authenticate(
            @Nullable String user,
            @Nullable String password,
            @Nullable RemotingConnection connection,
            @Nullable String securityDomain) {
        if (connection instanceof DelegatedLogin delegated) {
            return delegated.account().isEmpty()
                    ? INTERNAL
                    : credentials
                            .findAccount(delegated.account())
                            .map(known -> subjectOf(ClientLogin.ofExternal(known, connection.getRemoteAddress())))
                            .orElse(null);
        }
        var credential = user == null ? null : credentials.find(user).orElse(null);
        var external = credential == null ? ConnectionLogins.of(connection) : null;
        if (connection != null && external != null) {
            var established = external.find(user, password);
            if (established != null) {
                return established.isRevoked() ? null : established.subject();
            }
            var request = external.requestOf(user, password);
            if (credentials.externalLogins().handles(request)) {
                return authenticateExternal(request, external, connection);
            }
        }
        if (user == null) {
            return isInternal(password, connection)
                    ? INTERNAL
                    : rejectLogin(null, connection, "no user name was given");
        }
        if (credential == null) {
            return isMisrouted(user, connection)
                    ? rejectMisrouted(user, connection)
                    : rejectLogin(user, connection, "there is no such credential");
        }
        if (!credential.tenant().isDefault() && isMqtt(connection)) {
            return rejectLogin(user, connection, MQTT_OF_TENANT);
        }
        if (!serves(credential)) {
            return rejectMisrouted(user, connection);
        }
        var subject = connection == null ? null : connection.getSubject();
        var login = ClientLogin.of(subject);
        if (login != null && login.isRepeated(credential, password, passwords)) {
            // This is the fast path, taken for each message.
            return login.credential().equals(credential) ? subject : subjectOf(login.with(credential));
        }
        if (password == null) {
            return rejectLogin(user, connection, "no password was given");
        }
        return authenticateByPassword(credential, password, connection);
    }

    private @Nullable Subject authenticateByPassword(
            Credential credential, String password, @Nullable RemotingConnection connection) {
        var user = credential.secretId();
        var address = addressOf(connection);
        var isHashed = passwords.needsHashing(credential.keys(), password);
        if (isHashed && !guesses.allows(user, address) && connection != null) {
            return rejectUntilReconnect(user, connection, "its host has sent too many wrong passwords");
        }
        var key = passwords.matchingKey(credential.keys(), password);
        if (key.isPresent()) {
            return subjectOf(ClientLogin.byPassword(credential, key.get(), password, address));
        }
        if (isHashed) {
            guesses.failed(user, address);
        }
        return rejectLogin(user, connection, "wrong password");
    }

    private @Nullable Subject authenticateExternal(
            LoginRequest request, ConnectionLogins logins, RemotingConnection connection) {
        var name = request.claimedName();
        var result = logins.take(request);
        if (result instanceof LoginResult.Unavailable outage) {
            return rejectUntilReconnect(name, connection, outage.reason());
        }
        if (result instanceof LoginResult.Rejected rejected) {
            // The gateway has accepted what it sends to a data shard, or knows a credential that this node lacks.
            return owners().shard() == 0 || isMqtt(connection)
                    ? rejectLogin(name, connection, rejected.reason())
                    : rejectUntilReconnect(name, connection, rejected.reason());
        }
        var login = new ExternalLogin(connection, request, (LoginResult.Accepted) result);
        if (!login.credential().tenant().isDefault() && isMqtt(connection)) {
            return rejectLogin(login.id(), connection, MQTT_OF_TENANT);
        }
        if (!serves(login.credential())) {
            return rejectUntilReconnect(login.id(), connection, OTHER_SHARD);
        }
        if (logins.isFull()) {
            return rejectLogin(
                    login.id(),
                    connection,
                    "the connection already has " + ConnectionLogins.LOGINS_MAX + " external logins");
        }
        accounts.add(login);
        logins.add(login, () -> accounts.remove(login));
        return login.subject();
    }

    /** Rejects a login that may succeed later. Clients retry after a lost connection, but not after a failed login. */
    private @Nullable Subject rejectUntilReconnect(
            @Nullable String user, RemotingConnection connection, String reason) {
        if (userOf(connection).isEmpty()) {
            MisroutedConnectionCloser.close(connection);
        }
        return rejectLogin(user, connection, reason);
    }

    /** Returns the ID under which the engine knows a client that has logged in with this user name and password. */
    public static @Nullable String idOf(
            @Nullable String user, @Nullable String password, @Nullable RemotingConnection connection) {
        var login = externalLoginOf(user, password, connection);
        return login == null ? user : login.id();
    }

    /** Returns the ID of the client's user, or null for this process itself. */
    public static @Nullable String idOf(SecurityAuth client) {
        return idOf(client.getUsername(), client.getPassword(), client.getRemotingConnection());
    }

    /** Returns the {@linkplain Credential#account account} of the client, or an empty string for this process itself. */
    public static String accountOf(SecurityAuth client) {
        var login = externalLoginOf(client.getUsername(), client.getPassword(), client.getRemotingConnection());
        return login == null ? Objects.toString(client.getUsername(), "") : login.account();
    }

    private static @Nullable ExternalLogin externalLoginOf(
            @Nullable String user, @Nullable String password, @Nullable RemotingConnection connection) {
        var logins = ConnectionLogins.of(connection);
        return logins == null ? null : logins.find(user, password);
    }

    /** Returns the tenant that a client will belong to if the login that it has just sent succeeds. */
    public TenantName tenantOfLogin(@Nullable String user, @Nullable String password, RemotingConnection connection) {
        var logins = ConnectionLogins.of(connection);
        if (logins == null || !credentials.externalLogins().handles(logins.requestOf(user, password))) {
            return tenantOf(user);
        }
        var established = logins.find(user, password);
        if (established != null) {
            return established.credential().tenant();
        }
        return logins.peek(logins.requestOf(user, password)) instanceof LoginResult.Accepted accepted
                ? accepted.credential().tenant()
                : TenantName.DEFAULT;
    }

    /** Returns the lookup for the users that sessions, requests and stored objects name, including external ones. */
    public Credentials accounts() {
        return accounts;
    }

    EngineAccounts engineAccounts() {
        return accounts;
    }

    @Override
    public boolean authorize(@Nullable Subject subject, Set<Role> roles, CheckType checkType, String address) {
        var login = ClientLogin.of(subject);
        if (login == null) {
            return subject != null
                    && !subject.getPrincipals(InProcessPrincipal.class).isEmpty();
        }
        // The address includes the queue name if there is one, as in orders::subscription.
        var bare = CompositeAddress.extractAddressName(address);
        var queue = CompositeAddress.isFullyQualified(address) ? CompositeAddress.extractQueueName(address) : null;
        if (permissions.allow(login.credential(), roles, checkType, bare, queue)) {
            return true;
        }
        logDenial(
                login.credential().secretId(),
                login.remoteAddress(),
                AuthorizationPolicy.name(checkType),
                address.equals(bare + "::" + bare) ? bare : address);
        return false;
    }

    /**
     * Returns whether the session's login is still valid and allows sending to the address. Detecting and reporting a
     * denial is left to Artemis.
     */
    boolean maySend(SecurityAuth session, SimpleString address) {
        var external = externalLoginOf(session.getUsername(), session.getPassword(), session.getRemotingConnection());
        if (external != null) {
            return !external.isRevoked() && permissions.allow(external.credential(), CheckType.SEND, address);
        }
        var login = ClientLogin.of(session.getRemotingConnection().getSubject());
        if (login == null || session.getUsername() == null) {
            return false;
        }
        var credential = credentials.find(session.getUsername()).orElse(null);
        return credential != null
                && login.isRepeated(credential, session.getPassword(), passwords)
                && permissions.allow(credential, CheckType.SEND, address);
    }

    /**
     * Returns whether the operation is allowed only by the exemption for temporary queues and not by any role of the
     * user.
     */
    boolean isOnlyExempt(@Nullable String user, CheckType permission, SimpleString address) {
        return Optional.ofNullable(user)
                .flatMap(accounts::find)
                .filter(credential -> permissions.isOnlyExempt(credential, permission, address.toString()))
                .isPresent();
    }

    /** Returns whether the user's roles allow creating exactly this queue. */
    public boolean mayCreate(String user, QueueConfiguration queue) {
        return accounts.find(user)
                .filter(credential ->
                        permissions.isVisibleTo(credential, queue.getAddress().toString())
                                && permissions.allowCreating(credential, queue))
                .isPresent();
    }

    public boolean hasAddressRole(@Nullable String user) {
        return user != null
                && accounts.find(user).filter(Credential::hasAddressRole).isPresent();
    }

    PasswordVerifier passwords() {
        return passwords;
    }

    TemporaryQueueExemption temporaryQueues() {
        return permissions.temporaryQueues();
    }

    /** Returns whether the address is visible to the user. All addresses are visible to this process itself. */
    public boolean isVisibleTo(@Nullable String user, SimpleString address) {
        return user == null
                || !owners().isMultiTenant()
                || accounts.find(user)
                        .map(credential -> permissions.isVisibleTo(credential, address.toString()))
                        .orElse(true);
    }

    boolean isViewerOf(String account, SimpleString address) {
        return accounts.find(account)
                .filter(credential -> permissions.isViewerOf(credential, address.toString()))
                .isPresent();
    }

    public boolean isOperator(@Nullable String user) {
        return Optional.ofNullable(user)
                .flatMap(accounts::find)
                .filter(permissions::isOperator)
                .isPresent();
    }

    /**
     * Rejects a client ID with a tenant's prefix, unless the user is an operator. The IDs of a tenant's own users
     * always get their tenant's prefix, so they cannot collide with those of others.
     */
    public void checkClientId(@Nullable String user, @Nullable String clientId, RemotingConnection connection)
            throws ActiveMQSecurityException {
        if (user == null || clientId == null || !owners().isMultiTenant()) {
            return;
        }
        var owner = owners().of(clientId);
        if (!owner.isDefault()
                && clientId.startsWith(owner.addressOf(""))
                && tenantOf(user).isDefault()
                && !isVisibleTo(user, SimpleString.of(clientId))) {
            var reason = "client ids that begin with '" + owner.addressOf("") + "' are reserved for a tenant";
            denials.addOnce(user, connection.getRemoteAddress(), reason);
            throw new ActiveMQSecurityException("Client id " + clientId + " is not allowed: " + reason);
        }
    }

    /**
     * Returns the user's tenant, or the default tenant for a caller without a credential, such as this process itself.
     */
    public TenantName tenantOf(@Nullable String user) {
        return Optional.ofNullable(user)
                .flatMap(accounts::find)
                .map(Credential::tenant)
                .orElse(TenantName.DEFAULT);
    }

    public TenantResolver owners() {
        return permissions.owners();
    }

    /** Returns whether this is the shard for the credential's connections. */
    boolean serves(Credential credential) {
        return permissions.boundary().serves(credential);
    }

    /**
     * Rejects an address that the user could consume, create or delete only on another shard of its tenant. An address
     * that is invisible to the user passes, so that it gets the same error as a missing one.
     */
    public void requireLocal(@Nullable String user, SimpleString address) throws WrongShardException {
        var bare = CompositeAddress.extractAddressName(address);
        var obstacle = permissions.boundary().obstacleTo(bare.toString(), tenantOf(user));
        if (user != null && obstacle.isPresent() && isVisibleTo(user, bare)) {
            denials.addOnce(user, null, String.valueOf(obstacle.get().getMessage()));
            throw obstacle.get();
        }
    }

    /** Returns the error for an address whose whole tenant is on another shard. Only an operator may learn that. */
    public Optional<ForeignTenantException> foreignTenantError(@Nullable String user, SimpleString address) {
        var bare = CompositeAddress.extractAddressName(address).toString();
        return owners().isForeign(owners().of(bare)) && owners().isForeign(bare) && isOperator(user)
                ? Optional.of(new ForeignTenantException(bare, owners()))
                : Optional.empty();
    }

    /** Logs that an operation was denied for lack of a permission. */
    public void logDenial(String secretId, @Nullable String from, String permission, String address) {
        denials.addOnce(
                Accounts.idOf(secretId), from, "the user lacks permission " + permission + " on address " + address);
    }

    /** Returns the ID of the credential with which the connection's client last logged in. */
    public static Optional<String> userOf(RemotingConnection connection) {
        return Optional.ofNullable(ClientLogin.of(connection.getSubject()))
                .map(login -> login.credential().secretId())
                // After SASL EXTERNAL, Artemis returns a subject of its own.
                .or(() -> Optional.ofNullable(ConnectionLogins.of(connection))
                        .flatMap(ConnectionLogins::first)
                        .map(ExternalLogin::id));
    }

    /**
     * Returns the first of the given permissions that the credential lacks, by its name in broker.xml. This is for
     * callers that do not connect through Artemis.
     */
    public Optional<String> missingPermission(String secretId, SimpleString address, CheckType... needed) {
        return missingPermission(secretId, address, null, List.of(needed));
    }

    Optional<String> missingPermission(
            String secretId, SimpleString address, @Nullable SimpleString queue, List<CheckType> needed) {
        var credential = accounts.find(secretId);
        return needed.stream()
                .filter(permission -> credential.isEmpty()
                        || !permissions.allow(credential.get(), permission, address, queue)
                        // These callers never create temporary addresses.
                        || (permission == CheckType.CREATE_ADDRESS && isOnlyExempt(secretId, permission, address)))
                .findFirst()
                .map(AuthorizationPolicy::name);
    }

    @Override
    public boolean validateUser(@Nullable String user, @Nullable String password) {
        return authenticate(user, password, null, null) != null;
    }

    @Override
    public boolean validateUserAndRole(
            @Nullable String user, @Nullable String password, Set<Role> roles, CheckType checkType) {
        throw new UnsupportedOperationException(
                "validateUserAndRole is not supported; Artemis calls authorize instead");
    }

    /** Delays the response to a failed login if its address has had many. */
    public void slowDown(RemotingConnection connection) {
        FailedLoginHandler.onFailure(connection, pacer);
    }

    ScramSecrets scramSecrets() {
        return scramSecrets;
    }

    RejectionLog loginFailures() {
        return refusals;
    }

    /**
     * Closes a connection that an outdated layout has routed to this shard. Clients reconnect after losing a connection,
     * but give up after an authentication failure. Reconnecting would not help a core client that logs in as a second
     * user on the same connection.
     */
    private @Nullable Subject rejectMisrouted(String user, @Nullable RemotingConnection connection) {
        if (connection == null
                || userOf(connection).filter(first -> !first.equals(user)).isPresent()) {
            return rejectLogin(user, connection, OTHER_SHARD);
        }
        closeIfMisrouted(user, connection);
        return null;
    }

    /** Closes the connection unless this shard is responsible for the user. */
    void closeIfMisrouted(String user, RemotingConnection connection) {
        if (!isMisrouted(user, connection)) {
            return;
        }
        LOG.debug(
                "Closing the connection of {} from {}, because shard {} does not serve this user",
                user,
                connection.getRemoteAddress(),
                owners().shard());
        MisroutedConnectionCloser.close(connection);
    }

    /**
     * Returns whether another shard must decide on the login. A data shard gets only users that the client's node knows,
     * so this node has yet to receive a missing credential. The exception is MQTT, whose user may come too late
     * in a long CONNECT packet for the gateway to read it.
     */
    private boolean isMisrouted(String user, @Nullable RemotingConnection connection) {
        return credentials
                .find(user)
                .map(credential -> !serves(credential))
                .orElseGet(() -> owners().shard() != 0 && !isMqtt(connection));
    }

    private static boolean isMqtt(@Nullable RemotingConnection connection) {
        // The connection of a management operation has no protocol.
        return connection != null
                && String.valueOf(connection.getProtocolName()).startsWith("MQTT");
    }

    private @Nullable Subject rejectLogin(
            @Nullable String user, @Nullable RemotingConnection connection, String reason) {
        refusals.add(user, addressOf(connection), () -> reason);
        return null;
    }

    private static @Nullable String addressOf(@Nullable RemotingConnection connection) {
        return connection == null ? null : connection.getRemoteAddress();
    }

    private static boolean isInternal(@Nullable String password, @Nullable RemotingConnection connection) {
        return password == null && connection != null && connection.getTransportConnection() instanceof InVMConnection;
    }

    static Subject subjectOf(ClientLogin login) {
        var user = new UserPrincipal(login.credential().userName());
        return new Subject(true, Set.<Principal>of(user), Set.of(login), Set.of());
    }

    /**
     * The principal that marks a connection from inside this process. A user name cannot serve as the marker, because a
     * credential may have any name.
     */
    private record InProcessPrincipal() implements Principal {
        @Override
        public String getName() {
            return "this process";
        }
    }
}
