/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.feature.half.JmsHalfMessageHandler;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.OversizedMessagePlugin;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.storage.upload.Uploads.Destination;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Applies the permission and the size limits of a destination to the part of a message that has arrived. The rules are those
 * for a complete message. All other reasons for a rejection can still change, so they wait for the last chunk.
 */
record UploadRules(ActiveMQServer server, EngineContext context, ClientAdmission admission) {
    /**
     * Rejects a message that the session may not send. A temporary queue that this shard does not have is left to {@link
     * #checkSize}: it may be on another shard, and a late reply is no reason to close a connection.
     */
    void checkPermission(TenantSession session, Destination destination) throws Exception {
        var bare = session.removePrefix(requireName(session, destination));
        if (!TenantResolver.isGeneratedName(bare.toString()) || server.getAddressInfo(bare) != null) {
            requirePermission(session, bare);
        }
    }

    private void requirePermission(TenantSession session, SimpleString bare) throws Exception {
        if (!session.names().isVisible(bare)) {
            throw session.names().notFoundError(bare);
        }
        var own = session.names().queue(bare);
        server.getSecurityStore()
                .check(
                        CompositeAddress.extractAddressName(own),
                        CompositeAddress.isFullyQualified(own) ? CompositeAddress.extractQueueName(own) : null,
                        own.equals(server.getConfiguration().getManagementAddress())
                                ? CheckType.MANAGE
                                : CheckType.SEND,
                        session);
    }

    /** Rejects a message that is too large whatever follows, or that the session may no longer send. */
    void checkSize(TenantSession session, Destination destination, Message part) throws Exception {
        var named = requireName(session, destination);
        var bare = session.removePrefix(named);
        var isRemoteReply = session.shardRules().isRemoteTemporary(bare);
        if (!isRemoteReply) {
            requirePermission(session, bare);
        }
        var address = session.names().queue(bare);
        var ofPrefix = session.getRoutingTypeFromPrefix(named, null);
        var routing = ofPrefix == null ? destination.routing() : ofPrefix;
        var remote = session.remote().filter(any -> session.shardRules().isRemote(address));
        try {
            if (JmsHalfMessageHandler.isRequest(part)) {
                admission.halfMessages().check(session, part, false);
            }
            if (isRemoteReply || remote.isPresent()) {
                context.part(OutboxEngine.class).checkSize(address, part);
            }
            if (isRemoteReply || isFromBridge(part)) {
                return;
            }
            if (remote.isPresent()) {
                var sends = remote.get().sends();
                sends.rulesOf(sends.to(address, routing, ofPrefix != null || part.getRoutingType() != null))
                        .ifPresent(rules -> BodySizeRule.check(rules, part));
            } else {
                checkLocal(address, routing, part);
            }
        } catch (CmqException limit) {
            if (limit.error() == CmqError.MESSAGE_TOO_LARGE || limit.error() == CmqError.OPERATION_NOT_ALLOWED) {
                throw stopped(limit.message());
            }
        } catch (SendRejectedException tooLargeToForward) {
            throw stopped(tooLargeToForward.getMessage());
        }
    }

    private void checkLocal(SimpleString address, @Nullable RoutingType routing, Message part) throws Exception {
        Optional.ofNullable(admission.queueAt(address))
                .filter(queue -> !queue.isTemporary() && (routing == null || routing == queue.getRoutingType()))
                .flatMap(Send::rulesOf)
                .ifPresent(rules -> BodySizeRule.check(rules, part));
        context.part(TopicEngine.class).checkSubscribers(address, part, routing);
    }

    /** A bridge's message becomes a dead letter, so it is needed whole. Only a broker embeds an AMQP message in a core one. */
    private static boolean isFromBridge(Message part) {
        return OversizedMessagePlugin.isBridged(part)
                || (part instanceof ICoreMessage core && core.getType() == Message.LARGE_EMBEDDED_TYPE);
    }

    private static SendRejectedException stopped(@Nullable String reason) {
        return new SendRejectedException(reason + " (the rest of the message was not stored)");
    }

    /** Returns whether producers get no credit for the destination at the moment. */
    boolean withholdsCredit(TenantSession session, Destination destination) {
        var named = nameOf(session, destination);
        var address = named == null ? null : CompositeAddress.extractAddressName(session.removePrefix(named));
        if (address == null || server.getAddressInfo(address) == null) {
            return false;
        }
        try {
            var pages = server.getPagingManager().getPageStore(address);
            return !admission.ratesAt(address).pause().isZero()
                    || pages.isBlockedViaManagement()
                    || (pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.BLOCK && pages.isFull());
        } catch (Exception e) {
            return false; // The address has no paging store, so it blocks nobody.
        }
    }

    private static SimpleString requireName(TenantSession session, Destination destination) throws ActiveMQException {
        var named = nameOf(session, destination);
        if (named == null) {
            throw ActiveMQMessageBundle.BUNDLE.noAddress();
        }
        return named;
    }

    private static @Nullable SimpleString nameOf(TenantSession session, Destination destination) {
        return destination.address() == null ? SimpleString.of(session.getDefaultAddress()) : destination.address();
    }
}
