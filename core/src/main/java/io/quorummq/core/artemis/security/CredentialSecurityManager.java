/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.tenant.Owners;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.Refusals;
import io.quorummq.core.tenant.TenantName;
import java.security.Principal;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.invm.InVMConnection;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager5;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Answers Artemis' questions who may come in, and who may do what: secretId and secretKey are user and password of every protocol,
 * and {@link Permissions} are for the roles of a credential.
 *
 * <p>A connection inside this process that names no user is the node's own, or a plugin's; it need not log in and may do everything.
 * Nobody else comes in without a credential.
 *
 * <p>Artemis asks on each login and again for each permission it checks, each message among them, so that a changed credential
 * counts for open connections too.
 */
public final class CredentialSecurityManager implements ActiveMQSecurityManager5 {
    private static final Subject INTERNAL =
            new Subject(true, Set.<Principal>of(new UserPrincipal("internal"), new OwnProcess()), Set.of(), Set.of());

    private final Credentials credentials;
    private final Permissions permissions;
    private final PasswordCheck passwords;
    private final ScramSecrets scramSecrets;
    private final Refusals refusals;
    private final Refusals denials;

    /** The random numbers salt the SCRAM secrets; the clock limits the log lines about what is refused. */
    public CredentialSecurityManager(
            Credentials credentials, Permissions permissions, InstantSource clock, SecureRandom random) {
        this.credentials = credentials;
        this.permissions = permissions;
        this.passwords = new PasswordCheck(random);
        this.scramSecrets = new ScramSecrets(credentials, random);
        this.refusals = new Refusals("Login", clock);
        this.denials = new Refusals("Operation", clock);
    }

    @Override
    public @Nullable Subject authenticate(
            @Nullable String user,
            @Nullable String password,
            @Nullable RemotingConnection connection,
            @Nullable String securityDomain) {
        if (user == null) {
            return isInternal(password, connection) ? INTERNAL : refused(null, connection, "no user name was given");
        }
        var credential = credentials.find(user).orElse(null);
        if (credential == null) {
            return refused(user, connection, "there is no such credential");
        }
        if (!credential.tenant().isDefault()
                && connection != null
                && connection.getProtocolName().startsWith("MQTT")) {
            // MQTT client ids, and the queues named after them, share one namespace
            return refused(user, connection, "MQTT is available only to the default tenant");
        }
        var subject = connection == null ? null : connection.getSubject();
        var login = Login.of(subject);
        if (login != null && login.isRepeated(credential, password)) {
            // as for each message
            return login.credential().equals(credential) ? subject : subjectOf(login.with(credential));
        }
        if (password == null) {
            return refused(user, connection, "no password was given");
        }
        var key = keyOf(credential, password);
        return key == null
                ? refused(user, connection, "wrong password")
                : subjectOf(Login.byPassword(credential, key, password, addressOf(connection)));
    }

    @Override
    public boolean authorize(@Nullable Subject subject, Set<Role> roles, CheckType checkType, String address) {
        var login = Login.of(subject);
        if (login == null) {
            return subject != null && !subject.getPrincipals(OwnProcess.class).isEmpty();
        }
        // with the queue, where there is one: orders::subscription
        var bare = CompositeAddress.extractAddressName(address);
        var queue = CompositeAddress.isFullyQualified(address) ? CompositeAddress.extractQueueName(address) : null;
        if (permissions.allow(login.credential(), roles, checkType, bare, queue)) {
            return true;
        }
        tell(
                login.credential().secretId(),
                login.remoteAddress(),
                Permissions.name(checkType),
                address.equals(bare + "::" + bare) ? bare : address);
        return false;
    }

    /** Whether this session's login still holds and allows it to send there; a refusal is for Artemis to find and tell. */
    boolean maySend(SecurityAuth session, SimpleString address) {
        var login = Login.of(session.getRemotingConnection().getSubject());
        if (login == null || session.getUsername() == null) {
            return false;
        }
        var credential = credentials.find(session.getUsername()).orElse(null);
        return credential != null
                && login.isRepeated(credential, session.getPassword())
                && permissions.allow(credential, CheckType.SEND, address);
    }

    /** Whether no role of this user allows this, but the exemption for temporary queues does. */
    boolean isOnlyExempt(@Nullable String user, CheckType permission, SimpleString address) {
        return Optional.ofNullable(user)
                .flatMap(credentials::find)
                .filter(credential -> permissions.isOnlyExempt(credential, permission, address.toString()))
                .isPresent();
    }

    boolean isGenerated(SimpleString name) {
        return permissions.temporaryQueues().isGenerated(name.toString());
    }

    /** Whether this address exists for a user; every one does for this process itself. */
    public boolean reaches(@Nullable String user, SimpleString address) {
        return user == null
                || !owners().areSeveral()
                || credentials
                        .find(user)
                        .map(credential -> permissions.reaches(credential, address.toString()))
                        .orElse(true);
    }

    /**
     * Rejects a client id with a tenant's prefix, unless the user is an operator. The ids of a tenant's own users always get their
     * tenant's prefix, so they cannot collide with those of others.
     */
    public void checkClientId(@Nullable String user, @Nullable String clientId, RemotingConnection connection)
            throws ActiveMQSecurityException {
        if (user == null || clientId == null || !owners().areSeveral()) {
            return;
        }
        var owner = owners().of(clientId);
        if (!owner.isDefault()
                && clientId.startsWith(owner.addressOf(""))
                && tenantOf(user).isDefault()
                && !reaches(user, SimpleString.of(clientId))) {
            var reason = "client ids that begin with '" + owner.addressOf("") + "' are reserved for a tenant";
            denials.addOnce(user, connection.getRemoteAddress(), reason);
            throw new ActiveMQSecurityException("Client id " + clientId + " is not allowed: " + reason);
        }
    }

    /** The default tenant for who has no credential, as this process itself. */
    public TenantName tenantOf(@Nullable String user) {
        return Optional.ofNullable(user)
                .flatMap(credentials::find)
                .map(Credential::tenant)
                .orElse(TenantName.DEFAULT);
    }

    public Owners owners() {
        return permissions.owners();
    }

    /** Logs a refusal. */
    public void tell(String secretId, @Nullable String from, String permission, String address) {
        denials.addOnce(secretId, from, "the user lacks permission " + permission + " on address " + address);
    }

    /** The id by which the client of a connection logged in last. */
    public static Optional<String> userOf(RemotingConnection connection) {
        return Optional.ofNullable(Login.of(connection.getSubject()))
                .map(login -> login.credential().secretId());
    }

    /** For callers that do not come by Artemis: the first of these permissions that a credential lacks, as broker.xml calls it. */
    public Optional<String> lacking(String secretId, SimpleString address, CheckType... needed) {
        var credential = credentials.find(secretId);
        return Arrays.stream(needed)
                .filter(permission -> credential.isEmpty()
                        || !permissions.allow(credential.get(), permission, address)
                        // these callers create no temporary addresses
                        || (permission == CheckType.CREATE_ADDRESS && isOnlyExempt(secretId, permission, address)))
                .findFirst()
                .map(Permissions::name);
    }

    @Override
    public boolean validateUser(@Nullable String user, @Nullable String password) {
        return authenticate(user, password, null, null) != null;
    }

    @Override
    public boolean validateUserAndRole(
            @Nullable String user, @Nullable String password, Set<Role> roles, CheckType checkType) {
        throw new UnsupportedOperationException("not supported; Artemis calls authorize instead");
    }

    ScramSecrets scramSecrets() {
        return scramSecrets;
    }

    Refusals refusals() {
        return refusals;
    }

    private @Nullable Subject refused(@Nullable String user, @Nullable RemotingConnection connection, String reason) {
        refusals.add(user, addressOf(connection), () -> reason);
        return null;
    }

    private static @Nullable String addressOf(@Nullable RemotingConnection connection) {
        return connection == null ? null : connection.getRemoteAddress();
    }

    private static boolean isInternal(@Nullable String password, @Nullable RemotingConnection connection) {
        return password == null && connection != null && connection.getTransportConnection() instanceof InVMConnection;
    }

    /** The key of the credential that this password is, if it is one. */
    private @Nullable String keyOf(Credential credential, String password) {
        for (var key : credential.keys()) {
            if (passwords.isOf(key, password)) {
                return key;
            }
        }
        return null;
    }

    static Subject subjectOf(Login login) {
        var user = new UserPrincipal(login.credential().secretId());
        return new Subject(true, Set.<Principal>of(user), Set.of(login), Set.of());
    }

    /** On the subject of whoever connects from inside this process; a credential may have any name. */
    private record OwnProcess() implements Principal {
        @Override
        public String getName() {
            return "this process";
        }
    }
}
