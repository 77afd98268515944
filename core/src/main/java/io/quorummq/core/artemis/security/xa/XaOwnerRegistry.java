/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security.xa;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.tenant.TenantName;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which user owns each prepared XA transaction. Artemis lets every user list and complete all of them; QuorumMQ
 * requires the owner or the permission to manage the broker. No record is stored for users with that permission,
 * because they do not need one.
 */
public final class XaOwnerRegistry implements ActiveMQServerResourcePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(XaOwnerRegistry.class);
    private static final HexFormat HEX = HexFormat.of();

    private static final int TENANT = TransactionProperty.XA_TENANT.index();

    private final CredentialSecurityManager security;
    private final SimpleString managementAddress;
    private final KeyValueRecords records;
    private final Set<Xid> decidedByOperator = ConcurrentHashMap.newKeySet();

    public XaOwnerRegistry(
            CredentialSecurityManager security,
            SimpleString managementAddress,
            Supplier<StorageManager> storage,
            UnreadableItems unreadable) {
        this.security = security;
        this.managementAddress = managementAddress;
        this.records = new KeyValueRecords("quorummq.xa-owner", storage, unreadable);
    }

    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        // A transaction recovered from the journal has no connection.
        var user = connection == null ? storedOwner(xid) : CredentialSecurityManager.userOf(connection);
        if (user.isPresent() && !mayManage(user.get())) {
            tx.addOperation(new OwnerRecordOperation(xid, user.get()));
        }
    }

    /** A management operation removes a prepared branch without a connection, and bypasses {@link SessionResourceManager}. */
    @Override
    public void afterRemoveTransaction(Xid xid, @Nullable RemotingConnection connection) {
        if (connection == null && records.contains(key(xid))) {
            decidedByOperator.add(xid);
        }
    }

    void markAsNotHeuristic(Xid xid) {
        decidedByOperator.remove(xid);
    }

    /** Deletes the owner of a branch that no longer exists. */
    void forget(Xid xid) {
        var key = key(xid);
        try {
            if (records.contains(key)) {
                records.delete(key);
            }
        } catch (Exception e) {
            LOG.debug("Failed to delete the owner record of completed transaction {}", key, e);
        }
    }

    /** Returns whether the user may see and complete the prepared transaction. A null user is the broker itself. */
    boolean mayComplete(@Nullable String user, Xid xid) {
        return user == null || mayManage(user) || storedOwner(xid).equals(Optional.of(user));
    }

    /** Returns the owner of a prepared transaction, unless that user may manage the broker. */
    public Optional<String> storedOwner(Xid xid) {
        var key = key(xid);
        return records.find(key, new Label(key, "xa-owner"), user -> user, () -> "");
    }

    void recordTenant(@Nullable String user, Transaction tx) {
        if (user != null) {
            tx.putProperty(TENANT, security.tenantOf(user));
        }
    }

    /** Returns whether a branch, prepared or not, was started by another tenant. */
    boolean isForeign(@Nullable String user, Transaction tx) {
        return user != null
                && tx.getProperty(TENANT) instanceof TenantName tenant
                && !tenant.equals(security.tenantOf(user))
                && !mayManage(user);
    }

    /** Returns whether the user may complete all branches, so that its own have no stored owner. */
    public boolean mayManage(String user) {
        return security.missingPermission(user, managementAddress, CheckType.MANAGE)
                .isEmpty();
    }

    /** Returns the key of the record that holds the owner of a branch. */
    public static String key(Xid xid) {
        return xid.getFormatId() + ":" + HEX.formatHex(xid.getGlobalTransactionId()) + ":"
                + HEX.formatHex(xid.getBranchQualifier());
    }

    /**
     * Stores the owner before the transaction becomes visible as prepared, and deletes the record when the transaction
     * completes. After a heuristic completion, the record stays so that the owner's recovery finds the branch.
     */
    private final class OwnerRecordOperation extends TransactionOperationAbstract {
        private final Xid xid;
        private final String user;

        OwnerRecordOperation(Xid xid, String user) {
            this.xid = xid;
            this.user = user;
        }

        @Override
        public void beforePrepare(Transaction tx) throws Exception {
            records.store(key(xid), user);
        }

        @Override
        public void afterCommit(Transaction tx) {
            onCompletion();
        }

        @Override
        public void afterRollback(Transaction tx) {
            onCompletion();
        }

        private void onCompletion() {
            if (!decidedByOperator.remove(xid)) {
                forget(xid);
            }
        }
    }
}
