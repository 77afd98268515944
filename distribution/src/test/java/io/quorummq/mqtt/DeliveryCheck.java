/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Session.Exchange;
import io.quorummq.mqtt.Session.Stage;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;

/** Matches each PUBLISH packet of a broker with a message that the specification expects. */
final class DeliveryCheck {
    private final Specification specification;
    private final Consumer<Deviation> deviations;

    DeliveryCheck(Specification specification, Consumer<Deviation> deviations) {
        this.specification = specification;
        this.deviations = deviations;
    }

    /** Checks the packet, and returns its exchange unless it has QoS 0. */
    Optional<Exchange> received(Session session, Received packet) {
        var previous = session.exchanges.get(packet.packetId());
        if (previous != null && previous.isFor(packet) && !previous.isOnConnection) {
            return Optional.of(resent(session, previous, packet));
        }
        var exchange = begin(session, packet);
        if (exchange.qos() == 0) {
            check(!packet.isDup(), "DUP is set with QoS 0 (3.3.1-2)", session, packet);
            return Optional.empty();
        }
        reused(session, packet);
        session.exchanges.put(packet.packetId(), exchange);
        checkReceiveMaximum(session, packet);
        return Optional.of(exchange);
    }

    /** Forgets an earlier exchange with the packet's id, which the broker must have been free to end. */
    void reused(Session session, Received packet) {
        var previous = session.exchanges.remove(packet.packetId());
        if (previous != null
                && previous.stage != Stage.PUBACK_SENT
                && (previous.isOnConnection || previous.mustBeResent)) {
            throw new Deviation.Fatal(
                    "The packet id of an unacknowledged message is reused (2.2.1-4)",
                    session.client() + " got " + packet + " after " + previous.packet);
        }
    }

    private Exchange resent(Session session, Exchange exchange, Received packet) {
        check(exchange.stage != Stage.PUBREL_RECEIVED, "PUBLISH is resent after PUBREL (4.3.3-6)", session, packet);
        check(
                packet.flags().qos() == exchange.qos(),
                "A message is resent with another QoS (4.4.0-1)",
                session,
                packet);
        check(packet.isDup(), "A message is resent without DUP (3.3.1-1)", session, packet);
        exchange.isOnConnection = true;
        if (exchange.copy != null) {
            checkContent(session, exchange.copy, packet);
        }
        checkReceiveMaximum(session, packet);
        return exchange;
    }

    private Exchange begin(Session session, Received packet) {
        var candidates = specification
                .copiesFor(session)
                .filter(copy -> packet.carries(copy.message))
                // A copy that allows more is left for a later packet, which may fit no other.
                .sorted(Comparator.<Copy, Boolean>comparing(copy -> !copy.isRequired)
                        .thenComparingLong(Copy::variants))
                .toList();
        var match = candidates.stream()
                .filter(copy -> copy.allows(session, packet.flags()))
                .findFirst();
        if (match.isEmpty()) {
            var renumbered = session.exchanges.values().stream()
                    .filter(exchange -> !exchange.isOnConnection && exchange.isFor(packet))
                    .findFirst();
            if (specification.isDeferredWill(packet)) {
                return new Exchange(packet, null);
            } else if (renumbered.isPresent()) {
                check(false, "A message is resent with another packet id (4.4.0-1)", session, packet);
                session.exchanges.values().remove(renumbered.get());
                return new Exchange(packet, null);
            } else if (candidates.isEmpty()) {
                var isAltered = !packet.label().isEmpty() && !packet.label().startsWith(packet.topic() + " ");
                var rule = isAltered ? "A message arrives under another topic (3.3.2-3)" : "A message is not expected";
                check(false, rule, session, packet);
                return new Exchange(packet, null);
            }
            check(false, "A " + candidates.get(0).kind() + " has the wrong QoS, RETAIN or identifier", session, packet);
        }
        var copy = match.orElseGet(() -> candidates.get(0));
        specification.copies().remove(copy);
        checkContent(session, copy, packet);
        var exchange = new Exchange(packet, copy);
        // A QoS 2 message no longer expires once it has been sent (4.3.3-7).
        exchange.mustBeResent = exchange.qos() == 2 || !specification.mayExpire(copy.message);
        return exchange;
    }

    private void checkContent(Session session, Copy copy, Received packet) {
        var message = copy.message;
        check(packet.size() == Packets.payload(message).length, "A payload is changed", session, packet);
        if (copy.isOrdered) {
            var stream = String.join(" ", copy.publisher, copy.subscription.filter(), message.topic())
                    + message.qos()
                    + packet.flags().qos();
            var highest = session.lastNumbers.merge(stream, message.number(), Math::max);
            check(highest == message.number(), "Messages of a topic are out of order (4.6.0-5)", session, packet);
        }
        if (session.connect.isMqtt5()) {
            var expected = Packets.forwarded(Packets.properties(message));
            check(packet.properties().equals(expected), "A " + copy.kind() + " has other properties", session, packet);
            check(hasExpiry(copy, packet), "A " + copy.kind() + " has the wrong expiry (3.3.2-6)", session, packet);
        }
    }

    private boolean hasExpiry(Copy copy, Received packet) {
        var seconds = packet.expirySeconds();
        var max = copy.message.expiry().seconds;
        return switch (copy.message.expiry()) {
            case NONE -> seconds < 0 || specification.mayExpire(copy.message);
            case SHORT -> seconds >= 0 && seconds <= max;
            case LONG -> seconds > max / 2 && seconds <= (copy.hasWaited ? max - 1 : max);
        };
    }

    private void checkReceiveMaximum(Session session, Received packet) {
        var max = session.connect.receiveMax();
        var unanswered = session.exchanges.values().stream()
                .filter(exchange -> exchange.isOnConnection && exchange.stage == Stage.RECEIVED)
                .count();
        check(max == 0 || unanswered <= max, "The Receive Maximum is exceeded (3.3.4-9)", session, packet);
    }

    private void check(boolean isMet, String rule, Session session, Received packet) {
        if (!isMet) {
            deviations.accept(new Deviation(rule, session.client() + " got " + packet));
        }
    }
}
