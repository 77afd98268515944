/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorEquivalence;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.protocol.reconnect.RestoringPackets;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a session resume a durable subscription whose queue name or selector another library has spelled differently.
 *
 * <p>Artemis and its JMS client compare the text of the stored filter with their own. If it differs, they delete the queue
 * and create it again, and only that last request has the new text. Such a deletion is therefore held until the session's
 * next request, and dropped if that creates the same subscription. {@link TopicQueries} tells it from one that unsubscribes.
 * If a reconnect has removed that evidence, the interrupted call fails, and changes nothing.
 *
 * <p>AMQP and STOMP join a client ID and a name without escaping their dots, so that name may be another client's too. A new
 * subscription therefore gets the escaped name, and {@link SubscriptionClaims} assigns each older one to a single client.
 */
public final class SessionSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(SessionSubscriptions.class);

    /** A client ID and a subscription name, as the core and OpenWire protocols join them. Dots within them are escaped. */
    private static final Pattern WITH_CLIENT_ID =
            Pattern.compile("(?:[^\\\\.:]|\\\\.|:(?!:))++\\.(?:[^\\\\.:]|\\\\.|:(?!:))++");

    /** The name of a shared subscription without a client ID, to which Artemis appends a suffix for AMQP. */
    private static final Pattern WITHOUT_CLIENT_ID = Pattern.compile("(?:[^\\\\.:]|\\\\.|:(?!:))++");

    private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

    private final ActiveMQServer server;
    private final TenantSession session;
    private final SessionQueueRequests requests;
    private final SubscriptionClaims claims;
    private final TopicQueries topics;

    private volatile @Nullable SubscriptionRequest expected;

    /** The subscription that the client has found with its last query. */
    private volatile @Nullable Lookup last;

    /** The subscription whose deletion is held. Changed only under this object's monitor. */
    private volatile @Nullable Lookup held;

    /** Until its first query, deletion or send, a restored session may continue a call that began before the reconnect. */
    private volatile boolean isUnused = true;

    /** The subscription that the client was told not to replace, because its request to subscribe may have been interrupted. */
    private volatile @Nullable Lookup irreplaceable;

    private record Lookup(
            SimpleString requested, SimpleString actual, QueueQueryResult found, boolean followsTopicQuery) {
        /** AMQP does not escape dots, so the name that it gives a subscription of another topic may be another client's. */
        boolean isNamesakeFor(SimpleString topic) {
            return !actual.equals(requested) && !topic.equals(found.getAddress());
        }
    }

    private enum Owner {
        THIS_CLIENT,
        OTHER_CLIENT,
        UNKNOWN
    }

    SessionSubscriptions(
            ActiveMQServer server, TenantSession session, SessionQueueRequests requests, SubscriptionClaims claims) {
        this.claims = claims;
        this.server = server;
        this.session = session;
        this.requests = requests;
        this.topics = new TopicQueries(server, session);
    }

    TopicQueries topics() {
        return topics;
    }

    /** Runs work that looks up, creates or deletes the given subscription through the session. */
    public <T extends @Nullable Object> T expecting(SubscriptionRequest request, Callable<T> work) throws Exception {
        expected = request;
        try {
            return work.call();
        } finally {
            expected = null;
            last = null;
        }
    }

    void onBindingQuery(SimpleString address) {
        // A restored session gets its client ID back only after it has resumed. No subscriber names a queue.
        isUnused = isUnused && !topics.mayUnsubscribe() && !CompositeAddress.isFullyQualified(address);
        finishDeletion(held);
        topics.begin(address);
        last = null;
    }

    /** Must not block, because it runs under the session's monitor and possibly on a network thread. */
    void onSend() {
        topics.end();
        if (isUnused) {
            isUnused = false;
        }
        var subscription = held;
        if (subscription != null) {
            session.getSessionExecutor().execute(() -> finishDeletion(subscription));
        }
    }

    /** After a failure, the request that would have kept the subscription may have been lost. */
    void onClose(boolean failed) {
        if (failed) {
            release();
        } else {
            finishDeletion(held);
        }
    }

    QueueQueryResult query(SimpleString requested) throws Exception {
        var name = untruncated(requested);
        var before = topics.end();
        var topic = before != null && before.maySubscribe() ? before.address() : null;
        var previous = last;
        last = null;
        irreplaceable = null;
        finishDeletion(held);
        var lookup = find(name, topic);
        if (before != null && lookup.isNamesakeFor(before.address())) {
            lookup = lookUp(name, name, topic);
        }
        if (!lookup.found().isExists() && mayBeGlobal(name, before == null ? null : before.address(), previous)) {
            lookup = orElse(lookup, SimpleString.of(unescaped(name) + ":global"), topic);
        }
        if (isSubscription(lookup.found()) && finishDeletionsOfOtherSessions(lookup)) {
            lookup = find(name, topic);
        }
        var found = lookup.found();
        last = isSubscription(found) ? lookup : null;
        var isInterrupted = !lookup.followsTopicQuery()
                && mayBeInterrupted(name)
                && isReplaceable(found)
                && RestoringPackets.awaitJmsMark(server, session);
        isUnused = false;
        if (isInterrupted) {
            // A subscriber leaves such a queue alone, so that a deletion can only come from unsubscribing.
            irreplaceable = lookup;
            return shown(found, found.getFilterString(), true);
        }
        var request = expected;
        return request != null && found.isExists() ? withSpelling(found, request.filter()) : found;
    }

    /** A truncated name may be that of another subscription of the client. */
    private SimpleString untruncated(SimpleString name) {
        var request = expected;
        return request != null && request.truncatedName().equals(name) ? request.name() : name;
    }

    private Lookup find(SimpleString name, @Nullable SimpleString queried) throws Exception {
        var escaped = nameOfNewQueue(name);
        if (!escaped.equals(name)) {
            // After a limit has been lowered, only the name of the existing queue is exempt from it.
            return session.textLimits().allowsName(name, session.getRemotingConnection())
                    ? unescapedOrElse(confirmed(lookUp(name, name, queried)), escaped, queried)
                    : lookUp(name, escaped, queried);
        }
        var own = lookUp(name, name, queried);
        return own.found().isExists() ? own : orElse(own, otherNameOf(name), queried);
    }

    /** Asks the topic's shard if the search was incomplete. A new queue under the other name would hide the subscription. */
    private Lookup confirmed(Lookup lookup) throws Exception {
        var topic = expectedTopic();
        if (topic == null
                || lookup.found().isExists()
                || session.remote().filter(RemoteNames::isLastQueryIncomplete).isEmpty()) {
            return lookup;
        }
        var found = requests.find(CompositeAddress.toFullyQualified(topic, lookup.actual()));
        return new Lookup(lookup.requested(), lookup.actual(), found, false);
    }

    /** A request without a topic unsubscribes, so it takes a subscription of an unknown owner only if it has no other. */
    private Lookup unescapedOrElse(Lookup unescaped, SimpleString escaped, @Nullable SimpleString queried)
            throws Exception {
        var isUsable = unescaped.found().isExists() && mayUse(unescaped);
        if (isUsable && (expectedTopic() != null || ownerOf(unescaped) == Owner.THIS_CLIENT)) {
            return unescaped;
        }
        var name = unescaped.requested();
        var other = lookUp(name, escaped, queried);
        // The session remembers whether all shards have answered its last query.
        return isUsable && !other.found().isExists() ? lookUp(name, name, queried) : other;
    }

    /** AMQP would at once replace a subscription that differs, which only its owner may do. */
    private boolean mayUse(Lookup lookup) {
        var request = expected;
        var topic = expectedTopic();
        var found = lookup.found();
        return switch (ownerOf(lookup)) {
            case THIS_CLIENT -> true;
            case OTHER_CLIENT -> false;
            case UNKNOWN ->
                request == null
                        || topic == null
                        || (topic.equals(found.getAddress())
                                && (!(protocol() instanceof AmqpRules)
                                        || SelectorEquivalence.areSame(found.getFilterString(), request.filter())));
        };
    }

    private Owner ownerOf(Lookup lookup) {
        var escaped = escapedNameOf(lookup.requested());
        if (escaped == null
                || escaped.equals(lookup.actual())
                || !isSubscription(lookup.found())
                || !claims.areEnabled()) {
            return Owner.THIS_CLIENT;
        }
        var client = inTenant(escaped);
        return claims.claimantOf(session.names().tenant(), inTenant(lookup.actual()), client)
                .map(claimant -> claimant.equals(client) ? Owner.THIS_CLIENT : Owner.OTHER_CLIENT)
                .orElse(Owner.UNKNOWN);
    }

    /** Claims a subscription with an unescaped name, now that the client has been allowed to consume it. */
    void onConsumer(SimpleString requested, SimpleString actual) throws Exception {
        var request = expected;
        var escaped = escapedNameOf(request == null ? requested : request.name());
        if (escaped != null) {
            var queue = inTenant(CompositeAddress.extractQueueName(actual));
            if (queue.equals(inTenant(SimpleString.of(unescaped(escaped))))) {
                var _ = claims.claim(session.names().tenant(), queue, inTenant(escaped));
            }
        }
    }

    private String inTenant(SimpleString queue) {
        return session.names().queue(queue).toString();
    }

    /** Returns the spelling of a subscription's name that identifies its client, or null if there is only one spelling. */
    private @Nullable SimpleString escapedNameOf(SimpleString name) {
        var other = otherNameOf(name);
        var escaped = other.length() > name.length() ? other : name;
        return !other.equals(name) && escaped.contains('\\') && hasClientId(escaped) ? escaped : null;
    }

    private SimpleString nameOfNewQueue(SimpleString name) {
        var escaped = escapedNameOf(name);
        return escaped != null
                        && claims.areEnabled()
                        && session.textLimits().allowsName(escaped, session.getRemotingConnection())
                ? escaped
                : name;
    }

    private @Nullable SimpleString expectedTopic() {
        var request = expected;
        var topic = request == null ? null : request.topic();
        return topic == null ? null : session.removePrefix(topic);
    }

    private Lookup lookUp(SimpleString requested, SimpleString actual, @Nullable SimpleString queried)
            throws Exception {
        var found = requests.query(actual);
        return new Lookup(requested, actual, found, queried != null && queried.equals(found.getAddress()));
    }

    /** Looks for a missing subscription under another name. */
    private Lookup orElse(Lookup missing, SimpleString otherName, @Nullable SimpleString queried) throws Exception {
        var name = missing.requested();
        var connection = session.getRemotingConnection();
        if (otherName.equals(name)
                || connection instanceof DelegatedLogin
                || !session.textLimits().allowsName(otherName, connection)) {
            return missing;
        }
        var other = lookUp(name, otherName, queried);
        var topic = expectedTopic();
        if (isSubscription(other.found())
                && other.found().isDurable()
                && (topic == null || topic.equals(other.found().getAddress()))
                && mayUse(other)) {
            return other;
        }
        // The session remembers whether all shards have answered its last query.
        return session.remote().filter(RemoteNames::seesOtherShards).isPresent()
                ? lookUp(name, name, queried)
                : missing;
    }

    /** Returns the name itself if no other library spells it differently. */
    private SimpleString otherNameOf(SimpleString name) {
        var request = expected;
        if (request != null && request.name().equals(name)) {
            return request.otherName();
        }
        return protocol().escapesSubscriptionNames() && name.contains('\\') && hasClientId(name)
                ? SimpleString.of(unescaped(name))
                : name;
    }

    /**
     * Returns whether the JMS client may mean a shared subscription without a client ID. Before it uses a queue, it queries
     * the address of that name. A producer that only looks up its queue is not kept waiting for a shard again.
     */
    private boolean mayBeGlobal(SimpleString name, @Nullable SimpleString queried, @Nullable Lookup previous) {
        var isWanted = queried != null
                ? !queried.equals(session.removePrefix(name))
                : (previous != null && previous.requested().equals(name))
                        || session.remote()
                                .filter(RemoteNames::isLastQueryIncomplete)
                                .isEmpty();
        return isWanted
                && protocol() instanceof CoreRules
                && WITHOUT_CLIENT_ID.matcher(name).matches()
                && DeletionRules.isJmsSession(server, session);
    }

    private static String unescaped(SimpleString name) {
        return ESCAPED.matcher(name).replaceAll("$1");
    }

    private static boolean hasClientId(SimpleString name) {
        return WITH_CLIENT_ID.matcher(name).matches();
    }

    private static boolean isSubscription(QueueQueryResult queue) {
        return queue.isExists()
                && queue.getRoutingType() == RoutingType.MULTICAST
                && !Boolean.TRUE.equals(queue.isConfigurationManaged());
    }

    /** Shows Artemis its own text if the stored filter means the same. */
    private static QueueQueryResult withSpelling(QueueQueryResult found, @Nullable SimpleString filter) {
        return Objects.equals(found.getFilterString(), filter)
                        || !SelectorEquivalence.areSame(found.getFilterString(), filter)
                ? found
                : shown(found, filter, found.isConfigurationManaged());
    }

    private static QueueQueryResult shown(
            QueueQueryResult found, @Nullable SimpleString filter, @Nullable Boolean isConfigurationManaged) {
        var shown = QueueConfiguration.of(found.getName())
                .setAddress(found.getAddress())
                .setRoutingType(found.getRoutingType())
                .setDurable(found.isDurable())
                .setAutoCreated(found.isAutoCreated())
                .setConfigurationManaged(isConfigurationManaged)
                .setFilterString(filter);
        QueueConfigurationUtils.applyStaticDefaults(shown);
        return new QueueQueryResult(
                shown, found.getConsumerCount(), found.getMessageCount(), found.isAutoCreateQueues(), true, null);
    }

    /** Returns the queue that a client means by this name. */
    SimpleString actualName(SimpleString requested) throws Exception {
        var name = untruncated(requested);
        var lookup = last;
        if (lookup != null && lookup.requested().equals(name)) {
            if (lookup.equals(irreplaceable)) {
                last = null; // The client has not compared its selector.
                throw ClosedConsumerTracker.interrupted(name);
            }
            return lookup.actual();
        }
        return otherNameOf(name).equals(name) ? name : find(name, null).actual();
    }

    void delete(SimpleString requested, boolean enforceSecurity) throws Exception {
        var name = untruncated(requested);
        finishDeletion(held);
        var isInterrupted = enforceSecurity
                && mayBeInterrupted(name)
                && isReplaceable(findWithoutQuery(name))
                && RestoringPackets.awaitJmsMark(server, session);
        var lookup = last;
        isUnused = false;
        last = null;
        if (isInterrupted) {
            throw ClosedConsumerTracker.interrupted(name);
        }
        if (lookup == null || !lookup.requested().equals(name)) {
            // A query would make a core client's request look like one to unsubscribe; see ClosedConsumerTracker.
            var actual = protocol().unsubscribesWithoutQuery() || expected != null ? actualName(name) : name;
            // STOMP asks to delete any queue with the unescaped name, even if its client has no subscription.
            if (expected == null || actual.equals(name) || requests.find(actual).isExists()) {
                requests.delete(actual, enforceSecurity);
            }
        } else if (enforceSecurity && mayBeCreatedAgain(lookup)) {
            hold(lookup);
        } else {
            requests.delete(lookup.actual(), enforceSecurity);
        }
    }

    /** Returns whether this request may continue a call of a core client that began before it reconnected. */
    private boolean mayBeInterrupted(SimpleString name) {
        return isUnused && hasClientId(name) && RestoringPackets.isRestored(server, session);
    }

    private QueueQueryResult findWithoutQuery(SimpleString name) throws Exception {
        var own = requests.find(name);
        return own.isExists() ? own : requests.find(otherNameOf(name));
    }

    /**
     * Returns whether a client would replace the subscription in order to resume it with another spelling. A selector of white
     * space is a spelling of none.
     */
    private static boolean isReplaceable(QueueQueryResult queue) {
        return isSubscription(queue) && queue.isDurable() && queue.getConsumerCount() == 0;
    }

    private boolean mayBeCreatedAgain(Lookup lookup) throws Exception {
        return (isReplaceable(lookup.found()) || !lookup.actual().equals(lookup.requested()))
                && !(session.getRemotingConnection() instanceof DelegatedLogin)
                && protocol().mayBeSubscribing(lookup.followsTopicQuery() && hasClientId(lookup.requested()));
    }

    private void hold(Lookup subscription) throws Exception {
        var queue = server.locateQueue(subscription.found().getName());
        if (queue != null) {
            var permission = CheckType.DELETE_DURABLE_QUEUE;
            server.getSecurityStore().check(queue.getAddress(), queue.getName(), permission, session);
            new QueueOwnershipPolicy(server).check(session, queue, permission);
        }
        synchronized (this) {
            held = subscription;
        }
    }

    /**
     * Must be called before a queue is created.
     *
     * @return true if the request only resumes a subscription or names an existing queue, so that nothing is to be created
     */
    boolean resumes(QueueConfiguration queue, boolean isShared) throws Exception {
        if (topics.takesCreation(queue)) {
            return true;
        }
        var lookup = isShared && held == null ? last : held;
        if (lookup == null || !lookup.requested().equals(queue.getName())) {
            finishDeletion(held);
            last = null;
            if (expected != null && queue.getRoutingType() == RoutingType.MULTICAST) {
                escapeName(queue);
            }
            return false;
        }
        var wasHeld = release() != null;
        if (!wasHeld && !isShared) {
            return false; // Another thread has just deleted it.
        }
        var filter = queue.getFilterString();
        var stored = lookup.found().getFilterString();
        if (!wasHeld && Objects.equals(stored, filter)) {
            queue.setName(lookup.actual());
            return false; // The query may be old, and Artemis accepts this text.
        }
        session.textLimits().checkFilter(lookup.found().getName(), filter, session.getRemotingConnection());
        var isSame = protocol().translatesSelectors()
                ? SelectorEquivalence.matchesTranslated(stored, filter)
                : SelectorEquivalence.areSame(stored, filter);
        var topic = session.removePrefix(queue.getAddress());
        if (isSame && topic.equals(lookup.found().getAddress())) {
            last = lookup;
            return true;
        }
        if (wasHeld || changesSharedSelector(lookup, queue, topic)) {
            last = null;
            // An invalid selector replaces nothing.
            SelectorDepthLimit.check(filter);
            var _ = FilterImpl.createFilter(SelectorRewriter.stored(filter));
            if (!lookup.isNamesakeFor(topic) && ownerOf(lookup) == Owner.THIS_CLIENT) {
                requests.delete(lookup.actual(), true);
            }
        } else {
            queue.setName(lookup.actual()); // Another name would hide the subscription behind a new one.
        }
        return false;
    }

    /** Keeps the unescaped name if a security setting depends on it, so that the user can still subscribe. */
    private void escapeName(QueueConfiguration queue) {
        var escaped = nameOfNewQueue(queue.getName());
        if (escaped.equals(queue.getName())) {
            return;
        }
        var topic = session.removePrefix(queue.getAddress());
        var qualified = CompositeAddress.toFullyQualified(topic.toString(), inTenant(queue.getName()));
        if (!server.getSecurityRepository().containsExactMatch(qualified)) {
            queue.setName(escaped);
        }
    }

    /**
     * The JMS client leaves it to the broker to replace a shared subscription. The queue of another topic is never replaced, because
     * a name without a client ID may be that of any queue. The query is repeated, because another member may have been faster.
     */
    private boolean changesSharedSelector(Lookup lookup, QueueConfiguration queue, SimpleString topic)
            throws Exception {
        if (!queue.isDurable() || !(protocol() instanceof CoreRules) || !DeletionRules.isJmsSession(server, session)) {
            return false;
        }
        var current = requests.find(lookup.actual());
        return isReplaceable(current)
                && topic.equals(current.getAddress())
                && Objects.equals(current.getFilterString(), lookup.found().getFilterString());
    }

    private synchronized @Nullable Lookup release() {
        var subscription = held;
        held = null;
        return subscription;
    }

    /** The client ID in the name belongs to one connection, so no other can have unsubscribed. */
    private boolean finishDeletionsOfOtherSessions(Lookup lookup) {
        var isDeleted = false;
        if (protocol() instanceof CoreRules && isReplaceable(lookup.found())) {
            for (var other : server.getSessions(session.getConnectionID().toString())) {
                var subscription = other instanceof TenantSession sibling ? sibling.subscriptions().held : null;
                if (subscription != null && subscription.actual().equals(lookup.actual())) {
                    ((TenantSession) other).subscriptions().finishDeletion(subscription);
                    isDeleted = true;
                }
            }
        }
        return isDeleted;
    }

    /** Deletes the subscription if that is still held, or waits for the thread that does. */
    private void finishDeletion(@Nullable Lookup subscription) {
        if (subscription == null) {
            return;
        }
        synchronized (this) {
            if (!subscription.equals(held)) {
                return;
            }
            try {
                requests.delete(subscription.actual(), true);
            } catch (Exception e) {
                LOG.warn(
                        "Failed to delete subscription {}, from which its client has unsubscribed: {}. It remains until"
                                + " the client unsubscribes again or an administrator deletes it.",
                        subscription.found().getName(),
                        e.toString());
            } finally {
                held = null;
            }
        }
    }

    private ProtocolRules protocol() {
        return session.shardRules().protocol();
    }
}
