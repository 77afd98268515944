/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Copy.Source;
import io.quorummq.mqtt.Session.Exchange;
import io.quorummq.mqtt.Session.Stage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works out which messages a broker must and may deliver after the steps so far. It decides wherever two brokers differ. Each
 * broker has its own instance, which follows its choices where the specification leaves one. Clauses are those of MQTT 5.
 */
final class Specification {
    private final AddressSetting setting;
    private final Map<String, Session> sessions = new LinkedHashMap<>();
    private final Map<String, Published> retained = new LinkedHashMap<>();
    private final List<Published> published = new ArrayList<>();
    private final List<Copy> copies = new ArrayList<>();
    /** A broker that was interrupted may publish these wills at any time (3.1.2.5). */
    private final List<Message> deferredWills = new ArrayList<>();
    /** The clients whose session has ended while it was the member of a shared subscription. */
    private final Set<String> formerMembers = new HashSet<>();

    Specification(AddressSetting setting) {
        this.setting = setting;
    }

    Session session(String client) {
        return Optional.ofNullable(sessions.get(client)).orElseThrow();
    }

    /** Returns the copies that no client has received yet, oldest first. */
    List<Copy> copies() {
        return copies;
    }

    boolean isDeferredWill(Received packet) {
        return deferredWills.stream().anyMatch(packet::carries);
    }

    /** Returns the clients whose session must have ended in the broker before a shared subscription is used again. */
    Collection<String> takeFormerMembers() {
        var clients = formerMembers.stream()
                .filter(client -> !sessions.containsKey(client))
                .sorted()
                .toList();
        formerMembers.clear();
        return clients;
    }

    /** Applies what CONNECT does to the previous connection and session (3.1.4). */
    void connecting(Step.Connect step) {
        var session = sessions.get(step.client());
        if (session == null) {
            return;
        }
        if (session.isConnected) {
            closed(session);
            if (session.will != null && session.will.delay() == Interval.NONE) {
                publishWill(session);
            }
        }
        if (step.isCleanStart() || session.expiry == Interval.NONE) {
            end(session);
        }
    }

    /** Applies CONNACK. A session whose short expiry interval is running may or may not be present. */
    void connected(Step.Connect step, boolean isPresent) {
        var previous = sessions.get(step.client());
        if (previous != null && !isPresent && previous.expiry == Interval.SHORT) {
            end(previous);
        } else if (isPresent != (previous != null)) {
            throw new Deviation.Fatal(
                    isPresent ? "A session is present after its end (3.2.2.1.1)" : "A session is lost (3.1.2-23)",
                    step.client());
        }
        var session = sessions.computeIfAbsent(step.client(), client -> new Session(step));
        session.connect = step;
        session.will = step.will();
        session.expiry = step.expiry();
        session.isConnected = true;
        session.isExpiryDeferred = false;
        copies.forEach(Copy::update);
    }

    /** A will that is due after a short interval is expected at once, so the scenario waits for it. */
    void disconnect(Step.Disconnect step) {
        var session = session(step.client());
        session.expiry = step.expiry() == null ? session.expiry : step.expiry();
        if (step.ending() == Step.Ending.DISCONNECT) {
            session.will = null;
        }
        closed(session);
        if (session.expiry == Interval.NONE) {
            end(session);
        } else if (session.will != null && (session.will.delay() != Interval.LONG || session.expiry != Interval.LONG)) {
            publishWill(session);
        }
    }

    /** Applies a restart or a leader change. */
    void interrupt() {
        for (var session : List.copyOf(sessions.values())) {
            if (session.will != null) {
                deferredWills.add(session.will.message());
                session.will = null;
            }
            if (session.isConnected) {
                closed(session);
                session.isExpiryDeferred = true;
            }
            if (session.expiry == Interval.NONE) {
                end(session);
            }
        }
        formerMembers.clear();
    }

    /** Lets all short intervals pass. */
    void elapse() {
        for (var session : List.copyOf(sessions.values())) {
            if (!session.isConnected && session.expiry == Interval.SHORT && !session.isExpiryDeferred) {
                end(session);
            }
        }
        retained.values().removeIf(each -> each.message().expiry() == Interval.SHORT);
        copies.removeIf(copy -> copy.message.expiry() == Interval.SHORT && !copy.mayBeSent);
        copies.forEach(copy -> copy.hasWaited |= !copy.mayBeSent);
    }

    private void closed(Session session) {
        session.isConnected = false;
        session.lastNumbers.clear();
        for (var each = session.exchanges.values().iterator(); each.hasNext(); ) {
            var exchange = each.next();
            exchange.isOnConnection = false;
            var copy = exchange.copy;
            // With QoS 1, any member may get the message. With QoS 2, it belongs to this session (4.8.2).
            if (copy != null && copy.subscription.isShared() && exchange.qos() == 1) {
                each.remove();
                copy.isRequired &=
                        exchange.mustBeResent && session.subscriptions.containsKey(copy.subscription.filter());
                copy.isRequired &= sessions.values().containsAll(copy.recipients.keySet());
                members(copy.subscription.filter())
                        .forEach(member -> copy.allow(member, member.subscriptions.get(copy.subscription.filter())));
                copies.add(copy);
            }
        }
        copies.forEach(Copy::update);
        allowDrops(session);
    }

    /** The session may still be chosen for its own will as the member of a shared subscription. */
    private void end(Session session) {
        publishWill(session);
        sessions.remove(session.client());
        if (session.subscriptions.values().stream().anyMatch(Subscription::isShared)) {
            formerMembers.add(session.client());
        }
        for (var copy : copies) {
            copy.isRequired &= copy.recipients.remove(session) == null;
        }
        copies.removeIf(copy -> copy.recipients.isEmpty());
    }

    private void publishWill(Session session) {
        var will = session.will;
        if (will != null) {
            session.will = null;
            route(new Published(will.message(), session.client()), Source.WILL);
        }
    }

    void publish(String client, Message message) {
        route(new Published(message, client), Source.PUBLISH);
    }

    /** Both brokers send one copy for each matching subscription, which 3.3.4 allows. */
    private void route(Published next, Source source) {
        var message = next.message();
        published.add(next);
        if (message.isRetained()) {
            retained.put(message.topic(), next);
            retained.values().removeIf(each -> each.message().size() == 0);
        }
        var shared = new LinkedHashMap<String, Copy>();
        for (var session : sessions.values()) {
            var matching = session.subscriptions.values().stream()
                    .filter(subscription -> subscription.matches(message.topic()))
                    .filter(subscription -> source == Source.WILL || !next.isLocal(session, subscription))
                    .toList();
            for (var subscription : matching) {
                var copy = subscription.isShared()
                        ? shared.computeIfAbsent(subscription.filter(), key -> add(next, subscription, source))
                        : add(next, subscription, source);
                copy.allow(session, subscription);
                copy.isRequired &= !next.isLocal(session, subscription);
                copy.isOrdered = source == Source.PUBLISH
                        && matching.size() == 1
                        && !subscription.isShared()
                        && message.size() > 0;
            }
        }
        sessions.values().forEach(this::allowDrops);
    }

    private Copy add(Published origin, Subscription subscription, Source source) {
        var copy = new Copy(origin.message(), origin.client(), subscription, source);
        copy.isRequired = !mayExpire(origin.message()) && source != Source.RETROACTIVE;
        copies.add(copy);
        return copy;
    }

    boolean mayExpire(Message message) {
        return message.expiry() == Interval.SHORT
                || (message.expiry() == Interval.NONE && setting == AddressSetting.EXPIRY_DELAY);
    }

    /** Allows for a ring that drops messages. The backlog is only estimated, so a ring counts as full early. */
    private void allowDrops(Session session) {
        if (setting == AddressSetting.RING && mayFillRing(session)) {
            copiesFor(session).forEach(copy -> copy.isRequired = false);
            session.exchanges.values().forEach(exchange -> exchange.mustBeResent = false);
        }
    }

    private boolean mayFillRing(Session session) {
        return session.subscriptions.containsKey("#")
                || copiesFor(session).count() + session.exchanges.size() > AddressSetting.RING_SIZE / 2;
    }

    void subscribe(String client, Subscription subscription) {
        var session = session(client);
        var isNew = session.subscriptions.put(subscription.filter(), subscription) == null;
        // A waiting message may have the old or the new options, and a new member may get the backlog.
        var affected = subscription.isShared()
                ? copies.stream().filter(copy -> copy.subscription.filter().equals(subscription.filter()))
                : isNew ? Stream.<Copy>empty() : overlapping(session, subscription);
        affected.forEach(copy -> {
            copy.allow(session, subscription);
            copy.isRequired &= !(subscription.isNoLocal() && copy.publisher.equals(client));
        });
        // A message that is resent may have the identifier of its first transmission, or the new one (3.8.4).
        session.exchanges.values().stream()
                .flatMap(exchange -> Stream.ofNullable(exchange.copy))
                .filter(copy -> copy.subscription.filter().equals(subscription.filter()))
                .forEach(copy -> copy.allow(session, subscription));
        if (isNew && setting == AddressSetting.RETROACTIVE) {
            published.stream()
                    .filter(old -> subscription.matches(old.message().topic()))
                    .forEach(old -> allowMembers(add(old, subscription, Source.RETROACTIVE), session));
        }
        if (!subscription.isShared() && subscription.retainHandling() < (isNew ? 2 : 1)) {
            sendRetained(session, subscription);
        }
        allowDrops(session);
    }

    private void allowMembers(Copy copy, Session subscriber) {
        var filter = copy.subscription.filter();
        (copy.subscription.isShared() ? members(filter) : Stream.of(subscriber))
                .forEach(member -> copy.allow(member, member.subscriptions.get(filter)));
    }

    private void sendRetained(Session session, Subscription subscription) {
        for (var each : retained.values()) {
            var topic = each.message().topic();
            if (subscription.matches(topic)) {
                var copy = add(each, subscription, Source.RETAINED);
                copy.allow(session, subscription);
                copy.isRequired &= !each.isLocal(session, subscription)
                        && deferredWills.stream()
                                .noneMatch(will ->
                                        will.isRetained() && will.topic().equals(topic));
            }
        }
    }

    /** Returns whether the subscription existed. The broker may still deliver the messages that it has for it (3.10.4). */
    boolean unsubscribe(String client, String filter) {
        var session = session(client);
        var subscription = session.subscriptions.remove(filter);
        if (subscription != null) {
            overlapping(session, subscription).forEach(copy -> copy.isRequired = false);
        }
        return subscription != null;
    }

    /** A client cannot tell equal copies apart, so a change of a subscription applies to all that could be its own. */
    private Stream<Copy> overlapping(Session session, Subscription subscription) {
        return copiesFor(session)
                .filter(copy -> copy.subscription.isShared() == subscription.isShared())
                .filter(copy -> subscription.matches(copy.message.topic()));
    }

    Stream<Copy> copiesFor(Session session) {
        return copies.stream().filter(copy -> copy.recipients.containsKey(session));
    }

    private Stream<Session> members(String filter) {
        return sessions.values().stream().filter(session -> session.subscriptions.containsKey(filter));
    }

    /** Returns a packet that the broker has yet to send, if there is one. */
    Optional<Deviation> missing() {
        return sessions.values().stream()
                .filter(session -> session.isConnected)
                .flatMap(session -> session.exchanges.values().stream().map(exchange -> missing(session, exchange)))
                .filter(deviation -> deviation != null)
                .findFirst()
                .or(() -> copies.stream()
                        .filter(Copy::isDue)
                        .findFirst()
                        .map(copy -> new Deviation("A " + copy.kind() + " is not delivered", copy.toString())));
    }

    private static @Nullable Deviation missing(Session session, Exchange exchange) {
        var isMissing = switch (exchange.stage) {
            case RECEIVED -> !exchange.isOnConnection && exchange.mustBeResent && session.canReceive();
            case PUBACK_SENT -> false;
            case PUBREC_SENT -> exchange.isOnConnection || (exchange.mustBeResent && session.canReceive());
            case PUBREL_RECEIVED -> !exchange.isOnConnection;
        };
        if (!isMissing) {
            return null;
        }
        var copy = exchange.copy;
        var rule = exchange.stage != Stage.RECEIVED || copy == null
                ? "PUBREL is missing (4.3.3, 4.4.0-1)"
                : session.subscriptions.containsKey(copy.subscription.filter())
                        ? "An unacknowledged " + copy.kind() + " is not resent (4.4.0-1)"
                        : "An unacknowledged message is not resent after UNSUBSCRIBE (3.10.4-3)";
        return new Deviation(rule, session.client() + " had " + exchange.packet);
    }

    private record Published(Message message, String client) {
        boolean isLocal(Session session, Subscription subscription) {
            return subscription.isNoLocal() && client.equals(session.client());
        }
    }
}
