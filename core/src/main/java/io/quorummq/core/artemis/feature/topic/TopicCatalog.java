/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.extension.CmqResourceIds;
import io.quorummq.core.artemis.queue.catalog.DestinationNames;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The catalog of topics. Every multicast address is a topic, regardless of how it was created, and some topics also
 * have stored CMQ attributes.
 */
final class TopicCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(TopicCatalog.class);

    private final ActiveMQServer server;
    private final TopicRecords records;
    private final TenantEngine tenants;
    private final InstantSource clock;
    private final DestinationNames names;
    /** The stored topics, keyed by name. */
    private final Map<String, Topic> storedTopics = new ConcurrentHashMap<>();

    TopicCatalog(ActiveMQServer server, TopicRecords records, InstantSource clock, TenantEngine tenants) {
        this.tenants = tenants;
        this.server = server;
        this.records = records;
        this.clock = clock;
        this.names = new DestinationNames(server.getConfiguration(), tenants.owners());
    }

    /**
     * Loads the stored topics. This runs before Artemis' first scan for unused addresses. A topic whose record is unreadable
     * gets the default attributes, and the filter type of its subscriptions.
     */
    void load(Function<TopicName, FilterType> filterTypes) throws Exception {
        var unreadable = new ArrayList<String>();
        var topics = new ArrayList<>(records.topics(unreadable::add));
        var now = Instant.ofEpochMilli(clock.millis());
        for (var address : unreadable) {
            var id = CmqResourceIds.of("topic-", server.getStorageManager().generateID());
            TopicName.fromAddress(tenants.owners().of(address), address)
                    .ifPresent(name -> topics.add(new Topic(
                            name, id, "", Limits.DEFAULT.messageBytes(), filterTypes.apply(name), false, now, now)));
        }
        for (var topic : topics) {
            storedTopics.put(topic.name().address(), topic);
            ensureAddress(topic.name());
        }
    }

    static SimpleString addressOf(TopicName topic) {
        return SimpleString.of(topic.address());
    }

    /** Returns all topics, ordered by name. */
    List<Topic> all() {
        return topicsAt(address -> true);
    }

    private List<Topic> topicsAt(Predicate<String> isWanted) {
        return server.getPostOffice().getAddresses().stream()
                .map(SimpleString::toString)
                .filter(isWanted)
                .flatMap(address -> TopicName.fromAddress(tenants.owners().of(address), address).stream())
                .flatMap(name -> exact(name).stream())
                .sorted(Comparator.comparing(topic -> topic.name().address(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    /** Returns the topic with exactly this name, or else the one whose CMQ name differs only in case. */
    Optional<Topic> find(TopicName name) {
        return exact(name)
                .or(() -> topicsAt(name.address()::equalsIgnoreCase).stream()
                        .filter(topic -> topic.name().matches(name))
                        .findFirst());
    }

    Optional<Topic> exact(TopicName name) {
        var address = server.getAddressInfo(addressOf(name));
        if (address == null
                || !names.isUsable(name)
                || address.isTemporary()
                || address.isInternal()
                || !address.getRoutingTypes().contains(RoutingType.MULTICAST)) {
            return Optional.empty();
        }
        var kept = storedTopics.get(name.address());
        return Optional.of(kept == null ? withDefaultAttributes(name, address) : kept);
    }

    private static Topic withDefaultAttributes(TopicName name, AddressInfo address) {
        var created = Instant.ofEpochMilli(address.getCreatedTimestamp());
        return new Topic(
                name, id(address), "", Limits.DEFAULT.messageBytes(), FilterType.TAGS, false, created, created);
    }

    private static String id(AddressInfo address) {
        return CmqResourceIds.of("topic-", address.getId());
    }

    Topic create(TopicName name, String owner, int maxMessageBytes, FilterType filterType, boolean trace)
            throws Exception {
        if (exact(name).isPresent()) {
            throw CmqError.TOPIC_EXISTS.exception();
        }
        names.requireStorable(name);
        var known = server.getAddressInfo(addressOf(name));
        if (known != null && (known.isTemporary() || known.isInternal())) {
            throw CmqError.TOPIC_EXISTS.because(
                    "topicName", name, "a different name, because this one is that of a temporary or internal address");
        }
        tenants.requireTopicCapacity(addressOf(name));
        var now = Instant.ofEpochMilli(clock.millis());
        var id = CmqResourceIds.of("topic-", server.getStorageManager().generateID());
        return store(new Topic(name, id, owner, maxMessageBytes, filterType, trace, now, now));
    }

    /**
     * Stores the topic so that it exists until it is deleted explicitly. A topic that JMS created would otherwise be
     * removed with its last subscriber.
     */
    void ensureStored(Topic topic) throws Exception {
        if (!isStored(addressOf(topic.name()))) {
            store(topic);
        }
    }

    /** Returns whether the topic at this address is stored and therefore remains when it is unused. */
    boolean isStored(SimpleString address) {
        return storedTopics.containsKey(address.toString());
    }

    Optional<Topic> storedAt(SimpleString address) {
        return Optional.ofNullable(storedTopics.get(address.toString()));
    }

    DestinationNames names() {
        return names;
    }

    boolean isTraced(SimpleString address) {
        var topic = storedTopics.get(address.toString());
        return topic != null && topic.trace();
    }

    Topic store(Topic topic) throws Exception {
        names.requireStorable(topic.name());
        ensureAddress(topic.name());
        records.store(topic);
        storedTopics.put(topic.name().address(), topic);
        return topic;
    }

    /** Ensures that the topic's multicast address exists permanently. A queue may share the address. */
    private void ensureAddress(TopicName name) throws Exception {
        var address = addressOf(name);
        var known = server.getAddressInfo(address);
        if (known == null) {
            server.addAddressInfo(new AddressInfo(address, RoutingType.MULTICAST).setAutoCreated(false));
            return;
        }
        known.setAutoCreated(false); // Otherwise, Artemis deletes the address when it is unused.
        var both = EnumSet.copyOf(known.getRoutingTypes());
        if (both.add(RoutingType.MULTICAST)) {
            server.updateAddressInfo(address, both);
        }
    }

    /** Deletes the topic but keeps a queue of the same name. */
    void delete(String name) throws Exception {
        var address = SimpleString.of(name);
        var bindings = server.getPostOffice().getDirectBindings(address);
        if (bindings.stream().anyMatch(binding -> !SubscriberValidator.isQueue(binding))) {
            throw CmqError.TOPIC_HAS_SUBSCRIPTIONS.because(
                    "topicName", tenants.owners().of(name).nameOf(name));
        }
        storedTopics.remove(name);
        records.deleteTopic(name);
        if (bindings.isEmpty()) {
            server.removeAddressInfo(address, null);
            server.getStorageManager().waitOnOperations(); // Other shards learn of the deletion.
        } else {
            server.updateAddressInfo(address, EnumSet.of(RoutingType.ANYCAST));
        }
    }

    /** Deletes the stored topic. Must be called after its address was removed. */
    void addressRemoved(SimpleString address) {
        storedTopics.remove(address.toString());
        try {
            records.deleteTopic(address.toString());
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the record of topic {} after its address was removed. The topic will"
                            + " reappear at the next start.",
                    address,
                    e);
        }
    }
}
