/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.DiscardedBody;
import io.quorummq.core.artemis.feature.half.JmsHalfMessageHandler;
import io.quorummq.core.artemis.feature.outbox.SendTarget;
import io.quorummq.core.artemis.feature.remote.RemoteSends;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.send.RejectedSends;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.DelegatedLogin;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Checks the messages that a session sends, and takes those that Artemis must not route. */
record SessionSendRules(
        ActiveMQServer server,
        TenantSession session,
        ClientAdmission admission,
        SessionNameResolver names,
        SessionShardRules shardRules,
        SessionQueueRules queueRules,
        SessionUsage usage) {
    /**
     * Admits a message, and begins its routing in the session's context. {@link #end} or {@link #fail} must follow.
     *
     * @param settings the context that the protocol has passed
     * @return the address at which Artemis is to send the message, or an empty result if it has been handled
     */
    Optional<SimpleString> begin(
            @Nullable Transaction tx,
            @Nullable SimpleString address,
            @Nullable RoutingType routing,
            Message message,
            RoutingContext settings)
            throws Exception {
        var admitted = admit(tx, address, routing, message);
        if (admitted.isEmpty()) {
            return admitted;
        }
        var named = admitted.get();
        if (CompositeAddress.isFullyQualified(named)) {
            // Artemis would reuse the queues of the previous message to this address, whatever queue this one names.
            session.routerContext().clear();
        }
        var typeOfPrefix = session.getRoutingTypeFromPrefix(named, null);
        if (typeOfPrefix != null) {
            RoutingTypes.decide(message, typeOfPrefix);
        }
        MessageRouter.of(server)
                .beginSend(
                        session.routerContext(),
                        message,
                        withoutPrefix(named),
                        settings,
                        session.commitsEachSend() ? null : tx);
        return admitted;
    }

    RoutingStatus end(RoutingStatus status) {
        MessageRouter.of(server).endSend(session.routerContext(), status);
        return status;
    }

    /** Ends a rejected send. It returns normally if the message has become a dead letter. */
    RoutingStatus fail(@Nullable Transaction tx, @Nullable SimpleString address, Message message, Exception rejection)
            throws Exception {
        MessageRouter.of(server).failSend(session.routerContext(), rejection);
        if (rejection instanceof ActiveMQException known) {
            usage.connection().noteRejectedSend(known);
        }
        var named = address == null ? SimpleString.of(session.getDefaultAddress()) : address;
        try {
            new RejectedSends(server, session, admission.sendPolicy())
                    .settleOrThrow(tx, named == null ? null : session.removePrefix(named), message, rejection);
        } catch (Exception unsettled) {
            shardRules.protocol().onRejectedSend(message, tx != null && !session.commitsEachSend(), unsettled);
            throw unsettled;
        }
        return RoutingStatus.OK;
    }

    /** Rejects the message of a producer that exceeds the limit on producers. */
    RoutingStatus rejectUncounted(@Nullable Transaction tx, Message message, LimitExceededException reason)
            throws Exception {
        new RejectedSends(server, session, admission.sendPolicy())
                .settleOrThrow(
                        tx,
                        null,
                        message,
                        failTransaction(tx, usage.connection().reportToClient(reason)));
        return RoutingStatus.OK;
    }

    /** Discards a message that was sent in a failed transaction. */
    RoutingStatus discard(Message message, LimitExceededException reason) throws Exception {
        if (message instanceof LargeServerMessage large) {
            large.deleteFile();
        }
        if (shardRules.protocol().rejectsSendsInFailedTransaction()) {
            throw usage.connection().reportToClient(reason);
        }
        return RoutingStatus.OK;
    }

    /** Artemis removes the queue of a qualified name together with the acceptor's prefix. */
    private SimpleString withoutPrefix(SimpleString named) {
        var bare = session.removePrefix(named);
        return bare.equals(named) ? named : CompositeAddress.extractAddressName(bare);
    }

    /** Returns the address at which Artemis is to route the message, or an empty result for a half message, or a reply to another shard. */
    private Optional<SimpleString> admit(
            @Nullable Transaction tx, @Nullable SimpleString address, @Nullable RoutingType routing, Message message)
            throws Exception {
        var discarded = DiscardedBody.reasonOf(message);
        if (discarded != null) {
            throw reject(tx, message, discarded);
        }
        var named = address == null ? SimpleString.of(session.getDefaultAddress()) : address;
        if (named == null) {
            throw ActiveMQMessageBundle.BUNDLE.noAddress();
        }
        var bare = session.removePrefix(named);
        var isHalf = JmsHalfMessageHandler.isRequest(message);
        try {
            queueRules.checkName(bare);
            if (shardRules.isRemoteTemporary(bare)) {
                if (isHalf) {
                    throw reject(tx, message, JmsHalfMessageHandler.notTakenBy(bare));
                }
                replyToOtherShard(tx, bare, session.getRoutingTypeFromPrefix(named, routing), message);
                return Optional.empty();
            }
            checkDestination(bare, isHalf);
            if ((usage.isCore() || usage.isOpenWire()) && !shardRules.isRemote(bare)) {
                new MissingQueuePolicy(server, session).require(bare, session.getRoutingTypeFromPrefix(named, routing));
            }
        } catch (ActiveMQException rejection) {
            throw failTransaction(tx, rejection);
        }
        var own = names.queue(bare);
        if (!own.equals(bare)) {
            named = own;
            message.setAddress(own);
        }
        try {
            var queue = admission.queueAt(withoutPrefix(named));
            admission.admit(session, tx, own, queue, message);
            var others = shardRules.isRemote(own) ? session.remote().orElse(null) : null;
            if (others != null) {
                var prefix = session.getRoutingTypeFromPrefix(address == null ? named : address, null);
                var destination = others.sends()
                        .to(own, prefix == null ? routing : prefix, prefix != null || RoutingTypes.isStated(message));
                return admitRemote(tx, others.sends(), destination, message, isHalf)
                        ? Optional.of(named)
                        : Optional.empty();
            }
            if (isHalf
                    && (queue == null
                            || routing == RoutingType.MULTICAST
                            || !JmsHalfMessageHandler.takesRequests(queue))) {
                throw JmsHalfMessageHandler.notTakenBy(own);
            }
            if (!isHalf || JmsHalfMessageHandler.isPreparation(message)) {
                applyPolicies(tx, own, message, !session.skipsPermissions());
            }
            if (queue != null && isHalf) {
                admission.halfMessages().perform(session, queue, message, tx != null && !session.commitsEachSend());
                return Optional.empty();
            }
            if (queue == null && session.getRoutingTypeFromPrefix(named, routing) == RoutingType.ANYCAST) {
                MessageRouter.of(server)
                        .createQueueDespiteListeners(
                                session, withoutPrefix(named), session.commitsEachSend() ? null : tx);
            }
        } catch (SendRejectedException rejection) {
            throw reject(tx, message, rejection);
        } catch (CmqException halfMessageError) {
            throw failTransaction(
                    tx,
                    halfMessageError.error() == CmqError.TOO_MANY_INACTIVE
                            ? SendRejectedException.forLimit(halfMessageError)
                            : new SendRejectedException(halfMessageError.message()));
        }
        return Optional.of(named);
    }

    private void replyToOtherShard(@Nullable Transaction tx, SimpleString address, RoutingType routing, Message message)
            throws Exception {
        applyPolicies(tx, address, message, false);
        // The owner applies the rules for producers, but only this shard knows the IDs that it has substituted.
        admission.requestIds().beforeSend(session, tx, message, address);
        session.remote().orElseThrow().sends().reply(address, routing, message, session.commitsEachSend() ? null : tx);
    }

    /** Returns true if the message is to be forwarded, and false for a half message, which its owner has then handled. */
    private boolean admitRemote(
            @Nullable Transaction tx, RemoteSends others, SendTarget.Key destination, Message message, boolean isHalf)
            throws Exception {
        var address = destination.address();
        var isInTransaction = tx != null && !session.commitsEachSend();
        if (isHalf && (destination.routing() == RoutingType.MULTICAST || !others.takesHalfMessages(destination))) {
            throw JmsHalfMessageHandler.notTakenBy(address);
        }
        if (!isHalf || JmsHalfMessageHandler.isPreparation(message)) {
            applyPolicies(tx, address, message, !session.skipsPermissions());
        }
        try {
            if (isHalf) {
                admission.halfMessages().check(session, message, isInTransaction);
                others.sendHalfMessage(address, message);
            } else if (isInTransaction || shardRules.protocol().reportsRejection(message)) {
                // Otherwise the owner keeps the message, in its queue or as a dead letter.
                others.check(destination, message);
            }
            return !isHalf;
        } catch (ActiveMQNonExistentQueueException missing) {
            throw reject(tx, message, shardRules.protocol().missingQueueError(String.valueOf(missing.getMessage())));
        } catch (ActiveMQException rejection) {
            throw reject(tx, message, rejection);
        }
    }

    /**
     * Has the message policies check a message, unless another shard has accepted it.
     *
     * @param needsPermission whether Artemis will check the permission, which would be too late for the policies
     */
    private void applyPolicies(@Nullable Transaction tx, SimpleString address, Message message, boolean needsPermission)
            throws Exception {
        var plugins = admission.plugins();
        if (!plugins.hasPolicies()
                || session.getRemotingConnection() instanceof DelegatedLogin
                || address.equals(server.getConfiguration().getManagementAddress())) {
            return;
        }
        try {
            if (needsPermission) {
                var queue =
                        CompositeAddress.isFullyQualified(address) ? CompositeAddress.extractQueueName(address) : null;
                server.getSecurityStore()
                        .check(CompositeAddress.extractAddressName(address), queue, CheckType.SEND, session);
            }
            plugins.apply(CredentialSecurityManager.accountOf(session), address, message);
        } catch (ActiveMQException rejection) {
            throw reject(tx, message, rejection);
        }
    }

    /** Does for a message that Artemis has not seen what it would do after a rejection. */
    private ActiveMQException reject(@Nullable Transaction tx, Message message, ActiveMQException reason)
            throws Exception {
        if (message instanceof LargeServerMessage large) {
            large.deleteFile();
        }
        return failTransaction(tx, reason);
    }

    private void checkDestination(SimpleString address, boolean isHalf)
            throws ActiveMQException, ReflectiveOperationException {

        if (!names.isVisible(address)) {
            throw names.notFoundError(address);
        }
        if (shardRules.isRemote(address) && isHalf && session.remote().isEmpty()) {
            // Forwarding would deliver the message before it is committed.
            shardRules.requireLocal(address);
        }
    }

    /**
     * Marks the transaction as rollback-only and returns the reason. Core clients do not wait for the response to a
     * send in a transaction, so the commit has to report the error.
     */
    ActiveMQException failTransaction(@Nullable Transaction in, ActiveMQException reason) {
        if (in != null && !session.commitsEachSend()) {
            in.markAsRollbackOnly(reason);
        }
        return reason;
    }
}
