/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.session;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.half.JmsHalves;
import io.quorummq.core.artemis.send.Refusal;
import io.quorummq.core.artemis.tenant.Owners;
import io.quorummq.core.thread.Calls;
import io.quorummq.core.thread.Unattended;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * A session for which the addresses of other tenants do not exist. Permissions keep it from using them; but Artemis answers questions
 * without asking for one, and refuses differently what is there and what is not.
 */
public final class TenantSession extends ServerSessionImpl {
    private final Admission admission;
    private final SessionNames names;

    /** As Artemis makes its own. */
    public TenantSession(
            String name,
            String username,
            String password,
            String validatedUser,
            int minLargeMessageSize,
            boolean autoCommitSends,
            boolean autoCommitAcks,
            boolean preAcknowledge,
            boolean xa,
            RemotingConnection connection,
            ActiveMQServer server,
            String defaultAddress,
            @Nullable SessionCallback callback,
            OperationContext context,
            Map<SimpleString, RoutingType> prefixes,
            String securityDomain,
            boolean isLegacyProducer,
            Admission admission)
            throws Exception {
        super(
                name,
                username,
                password,
                validatedUser,
                minLargeMessageSize,
                autoCommitSends,
                autoCommitAcks,
                preAcknowledge,
                server.getConfiguration().isPersistDeliveryCountBeforeDelivery(),
                xa,
                connection,
                server,
                SimpleString.of(defaultAddress),
                callback,
                context,
                prefixes,
                securityDomain,
                isLegacyProducer);
        this.admission = admission;
        this.names = new SessionNames(
                server, admission.security(), username, admission.security().tenantOf(username));
    }

    private boolean reaches(SimpleString address) {
        return names.reaches(removePrefix(address));
    }

    @Override
    public QueueQueryResult executeQueueQuery(SimpleString name) throws Exception {
        var own = names.queue(removePrefix(name));
        if (names.reachesQueue(own)) {
            return super.executeQueueQuery(own);
        }
        var missing = QueueConfiguration.of(own);
        QueueConfigurationUtils.applyDynamicDefaults(missing, new AddressSettings());
        return new QueueQueryResult(missing, 0, 0, false, false, null);
    }

    @Override
    public AddressQueryResult executeAddressQuery(SimpleString name) throws Exception {
        return reaches(name)
                ? super.executeAddressQuery(name)
                : new AddressQueryResult(name, null, -1, false, false, false, false, -1);
    }

    @Override
    public BindingQueryResult executeBindingQuery(SimpleString address) throws Exception {
        if (!reaches(address)) {
            return new BindingQueryResult(
                    false, null, List.of(), false, false, false, -1, false, false, null, false, 0, -1L);
        }
        return super.executeBindingQuery(address);
    }

    @Override
    public @Nullable AddressInfo getAddress(SimpleString address) {
        return reaches(address) ? super.getAddress(address) : null;
    }

    @Override
    public @Nullable SimpleString getMatchingQueue(SimpleString address, RoutingType routing) throws Exception {
        return reaches(address) ? super.getMatchingQueue(address, routing) : null;
    }

    @Override
    public AutoCreateResult checkAutoCreate(QueueConfiguration queue) throws Exception {
        if (reaches(queue.getAddress())
                || (queue.isTemporary() && Owners.isRandom(queue.getAddress().toString()))) {
            return super.checkAutoCreate(named(queue));
        }
        if (getRemotingConnection() instanceof ActiveMQProtonRemotingConnection) {
            return AutoCreateResult.NOT_FOUND;
        }
        // the others would go on to ask the server itself
        throw names.missing(queue.getAddress());
    }

    private QueueConfiguration named(QueueConfiguration queue) {
        return names.tenant().isDefault()
                ? queue
                : queue.setAddress(queue.getAddress()).setName(names.queue(removePrefix(queue.getName())));
    }

    @Override
    public AddressInfo createAddress(AddressInfo address, boolean autoCreated) throws Exception {
        var bare = removePrefix(address.getName());
        var isClaimed = admission.tenants().claim(bare, names.tenant());
        return making(bare, () -> {
            admission.limits().queues().requireRoomForAddress(bare, remotingConnection.getRemoteAddress());
            if (address.getRoutingTypes().contains(RoutingType.MULTICAST)) {
                admission.tenants().requireRoomForTopic(bare);
            }
            return super.createAddress(isClaimed ? address.setTemporary(true) : address, autoCreated);
        });
    }

    @Override
    public Queue createQueue(QueueConfiguration queue) throws Exception {
        var address = removePrefix(queue.getAddress());
        if (queue.isTemporary()) {
            admission.tenants().claim(address, names.tenant());
        }
        return making(address, () -> super.createQueue(admitted(queue)));
    }

    @Override
    public void createSharedQueue(QueueConfiguration queue) throws Exception {
        making(removePrefix(queue.getAddress()), () -> {
            super.createSharedQueue(admitted(queue));
            return queue;
        });
    }

    private QueueConfiguration admitted(QueueConfiguration queue) throws ActiveMQException {
        var name = removePrefix(named(queue).getName());
        var address = removePrefix(queue.getAddress());

        var isNested = admission.security().owners().areSeveral() && CompositeAddress.isFullyQualified(name);
        // the next leader would not know whose a random address is
        if (isNested
                || !names.reachesQueue(name)
                || (!names.tenant().isDefault() && queue.isDurable() && Owners.isRandom(address.toString()))) {
            throw names.missing(name);
        }
        var bare = QueueConfiguration.of(queue).setName(name).setAddress(address);
        admission.limits().queues().requireRoom(bare, remotingConnection.getRemoteAddress());
        admission.tenants().requireRoom(bare);
        return queue;
    }

    private <T> T making(SimpleString address, Callable<T> make) throws Exception {
        try {
            if (!names.reaches(address)) {
                throw names.missing(address);
            }
            return make.call();
        } catch (CmqException tooMany) {
            throw new Refusal(tooMany.message());
        } finally {
            admission.tenants().release(address);
        }
    }

    @Override
    public void deleteQueue(SimpleString name, boolean enforceSecurity) throws Exception {
        super.deleteQueue(existing(name), enforceSecurity);
    }

    @Override
    public ServerConsumer createConsumer(
            long id,
            SimpleString queue,
            SimpleString filter,
            int priority,
            boolean browseOnly,
            boolean supportLargeMessage,
            Integer credits,
            boolean enforceSecurity)
            throws Exception {
        return super.createConsumer(
                id, existing(queue), filter, priority, browseOnly, supportLargeMessage, credits, enforceSecurity);
    }

    private SimpleString existing(SimpleString queue) throws ActiveMQException {
        var own = names.queue(removePrefix(queue));
        if (!names.reachesQueue(own)) {
            throw ActiveMQMessageBundle.BUNDLE.noSuchQueue(own);
        }
        return names.tenant().isDefault() ? queue : own;
    }

    @Override
    public boolean addUniqueMetaData(String key, String data) throws Exception {
        return super.addUniqueMetaData(key, names.tenant().addressOf(data));
    }

    /** Else it could take a client id that another tenant needs. */
    @Override
    public void addMetaData(String key, String data) throws Exception {
        var tenant = names.tenant();
        super.addMetaData(
                key,
                key.equals(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY)
                        ? tenant.addressOf(tenant.nameOf(data))
                        : data);
    }

    /** A core client that is ahead of a rate gets its credit later. */
    @Override
    public void requestProducerCredits(SimpleString address, int credits) throws Exception {
        if (!reaches(address)) {
            callback.sendProducerCreditsMessage(credits, address);
            return;
        }
        var pause = admission.ratesAt(removePrefix(address)).pause();
        if (pause.isZero()) {
            super.requestProducerCredits(address, credits);
        } else if (!isClosed()) {
            Unattended.after(
                    server.getScheduledPool(),
                    pause,
                    () -> Unattended.logFailure(
                            new Calls(getSessionExecutor()).call(() -> {
                                requestProducerCredits(address, credits);
                                return credits;
                            }),
                            "credit for " + address));
        }
    }

    @Override
    public synchronized RoutingStatus send(
            @Nullable Transaction tx,
            @Nullable SimpleString address,
            RoutingType routing,
            Message message,
            boolean direct,
            String sender,
            boolean noAutoCreateQueue,
            RoutingContext context)
            throws Exception {
        var named = address == null ? SimpleString.of(getDefaultAddress()) : address;
        if (named == null) {
            throw ActiveMQMessageBundle.BUNDLE.noAddress();
        }
        var bare = removePrefix(named);
        if (!names.reaches(bare)) {
            throw refused(tx, names.missing(bare));
        }
        var own = names.queue(bare);
        if (!own.equals(bare)) {
            named = own;
            message.setAddress(own);
        }
        try {
            var queue = admission.queueAt(own);
            admission.admit(own, queue, message);
            if (queue != null && routing != RoutingType.MULTICAST && JmsHalves.isStep(queue, message)) {
                admission.halves().perform(this, queue, message, tx != null && !autoCommitSends);
                return RoutingStatus.OK;
            }
        } catch (CmqException tooMuch) {
            throw refused(tx, new Refusal(tooMuch.message()));
        }
        return super.send(tx, named, routing, message, direct, sender, noAutoCreateQueue, context);
    }

    /** Core clients do not wait for the answer to a send in a transaction: its commit has to tell them. */
    private ActiveMQException refused(@Nullable Transaction in, ActiveMQException reason) {
        if (in != null && !autoCommitSends) {
            in.markAsRollbackOnly(reason);
        }
        return reason;
    }
}
