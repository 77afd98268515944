/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.xa.XaOwnerRegistry;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which tenants each prepared XA transaction involves. The journal cannot tell, because it does not say where
 * the paged messages of a transaction are. A branch is tracked from before its prepare is written until its outcome is
 * durable, so after the engine has stopped, every branch that is prepared in the journal is known here.
 */
final class PreparedBranchTenants implements ActiveMQServerResourcePlugin, SendStep {
    private static final int BRANCH = TransactionProperty.SPLIT_BRANCH.index();

    /** Covers the time until a login's move or a split has closed the connections. */
    private static final Duration DEPARTURE_MAX = Duration.ofSeconds(10);

    /** How long a transaction manager that works takes at most from a prepare to the commit. */
    private static final Duration OUTCOME_MAX = Duration.ofSeconds(2);

    /** Keeps an application that repeats a rejected transaction from using up the delivery attempts of its messages. */
    private static final Duration REJECTION_DELAY = Duration.ofMillis(250);

    private final TenantResolver tenants;
    private final XaOwnerRegistry owners;
    private final Credentials credentials;
    private final Set<Branch> prepared = ConcurrentHashMap.newKeySet();
    private final InstantSource clock;
    private final ActiveMQServer server;
    private final DeferredResponses responses;

    /** The logins that are moving to another shard, with the time until which they cannot prepare a branch. */
    private final Map<String, Instant> departures = new ConcurrentHashMap<>();

    /** The same for the tenants that are being split. */
    private final Map<TenantName, Instant> splits = new ConcurrentHashMap<>();

    PreparedBranchTenants(
            ActiveMQServer server,
            TenantResolver tenants,
            XaOwnerRegistry owners,
            Credentials credentials,
            InstantSource clock,
            DeferredResponses responses) {
        this.server = server;
        this.responses = responses;
        this.clock = clock;
        this.tenants = tenants;
        this.owners = owners;
        this.credentials = credentials;
    }

    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        // A transaction recovered from the journal has no connection, and no stored owner if it is an operator's.
        var user = connection == null ? owners.storedOwner(xid) : CredentialSecurityManager.userOf(connection);
        var tenant = user.flatMap(credentials::find).map(Credential::tenant);
        var branch = new Branch(xid, tx.getID(), user, connection == null && tenant.isEmpty());
        branch.involved.add(tenant.orElse(TenantName.DEFAULT));
        tx.putProperty(BRANCH, branch);
        tx.addOperation(branch);
        if (tx.getState() == Transaction.State.PREPARED) {
            prepared.add(branch);
        }
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var tx = context.getTransaction();
        if (tx != null && tx.getXid() != null && tx.getProperty(BRANCH) instanceof Branch branch) {
            branch.involve(context.getAddress(message));
        }
    }

    /** Returns the journal ids of the prepared transactions that involve the tenant. */
    Set<Long> of(TenantName tenant) {
        return prepared.stream()
                .filter(branch -> branch.involved.contains(tenant))
                .map(branch -> branch.id)
                .collect(Collectors.toSet());
    }

    /** Leaves out the branches of other shards while the engine runs, because they normally end when it stops for a split. */
    private Stream<Branch> obstacles() {
        return prepared.stream()
                .filter(branch ->
                        !server.isActive() || InternalBranch.of(branch.xid).isEmpty());
    }

    /** Returns a prepared transaction that involves, or may involve, both the tenant and another one. */
    Optional<Xid> spanning(TenantName tenant) {
        return obstacles()
                .filter(branch -> branch.isUnknown || (branch.involved.contains(tenant) && branch.involved.size() > 1))
                .map(branch -> branch.xid)
                .findAny();
    }

    /**
     * Returns a prepared transaction that involves, or may involve, the tenant. Its names are not tracked, because a
     * topic passes copies to queues without routing them. While the engine runs, recent ones are left to {@link #drain}.
     */
    Optional<Xid> involving(TenantName tenant) {
        var recent = clock.instant().minus(OUTCOME_MAX);
        return obstaclesOf(tenant)
                .filter(branch -> !server.isActive() || branch.preparedAt.isBefore(recent))
                .map(branch -> branch.xid)
                .findAny();
    }

    private Stream<Branch> obstaclesOf(TenantName tenant) {
        return obstacles().filter(branch -> branch.isUnknown || branch.involved.contains(tenant));
    }

    /** Rejects the tenant's prepares for a while, and waits briefly for the outcomes of its prepared transactions. */
    void drain(TenantName tenant) {
        splits.put(tenant, clock.instant().plus(DEPARTURE_MAX));
        CompletableFuture.allOf(obstaclesOf(tenant).map(branch -> branch.ended).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, OUTCOME_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns a prepared transaction that is, or may be, the login's. If there is none, it cannot prepare one for a while. */
    Optional<Xid> beginDeparture(String login) {
        var now = clock.instant();
        departures.values().removeIf(now::isAfter);
        departures.put(login, now.plus(DEPARTURE_MAX));
        var found = prepared.stream()
                .filter(branch -> InternalBranch.of(branch.xid).isEmpty())
                .filter(branch -> branch.user.map(login::equals).orElseGet(() -> owners.mayManage(login)))
                .map(branch -> branch.xid)
                .findAny();
        found.ifPresent(xid -> departures.remove(login));
        return found;
    }

    private final class Branch extends TransactionOperationAbstract {
        private final Xid xid;
        private final long id;
        private final Optional<String> user;
        private final boolean isUnknown;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile Instant preparedAt = Instant.MIN;

        /** The tenant of the branch's user, and those of the addresses that it uses. */
        private final Set<TenantName> involved = ConcurrentHashMap.newKeySet(1);

        Branch(Xid xid, long id, Optional<String> user, boolean isUnknown) {
            this.user = user;
            this.xid = xid;
            this.id = id;
            this.isUnknown = isUnknown;
        }

        void involve(@Nullable SimpleString address) {
            if (address != null && !InternalQueues.DELAY.include(address)) {
                involved.add(tenants.of(address.toString()));
            }
        }

        @Override
        public void beforePrepare(Transaction tx) throws ActiveMQXAException {
            if (tx.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acks) {
                for (var ack : acks.getReferencesToAcknowledge()) {
                    if (ack.getQueue().isDurable()) {
                        involve(ack.getQueue().getAddress());
                    }
                }
            }
            preparedAt = clock.instant();
            prepared.add(this);
            if (user.map(departures::get).filter(clock.instant()::isBefore).isPresent()) {
                throw rejection("the login is moving to another shard");
            }
            var isSplitting = involved.stream()
                    .anyMatch(tenant -> clock.instant().isBefore(splits.getOrDefault(tenant, Instant.MIN)));
            if (isSplitting && InternalBranch.of(xid).isEmpty()) {
                throw rejection("the shard is being split");
            }
        }

        private ActiveMQXAException rejection(String reason) {
            end();
            responses.hold(
                    server.getStorageManager().getContext(),
                    new CompletableFuture<Void>()
                            .completeOnTimeout(null, REJECTION_DELAY.toMillis(), TimeUnit.MILLISECONDS));
            return new ActiveMQXAException(XAException.XAER_RMERR, reason + "; roll back and repeat the transaction");
        }

        private void end() {
            prepared.remove(this);
            ended.complete(null);
        }

        @Override
        public void afterCommit(Transaction tx) {
            end();
        }

        @Override
        public void afterRollback(Transaction tx) {
            end();
        }
    }
}
