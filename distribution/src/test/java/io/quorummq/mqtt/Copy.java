/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Received.Flags;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** A message that a broker must or may deliver once, because of one subscription. */
final class Copy {
    final Message message;
    final String publisher;
    final Subscription subscription;
    final Source source;
    /** The sessions that may get it, each with the flags that it may have. A shared subscription has several. */
    final Map<Session, Set<Flags>> recipients = new LinkedHashMap<>();

    boolean isRequired = true;
    /** Whether its position among the messages of its topic can be checked. */
    boolean isOrdered;
    /** Whether a recipient has been connected, so that the delivery may have begun. */
    boolean mayBeSent;
    /** Whether it has waited in the broker during a {@link Step.Wait}. */
    boolean hasWaited;

    Copy(Message message, String publisher, Subscription subscription, Source source) {
        this.message = message;
        this.publisher = publisher;
        this.subscription = subscription;
        this.source = source;
    }

    /** Lets the session receive the message with these options. */
    void allow(Session session, Subscription options) {
        var flags = recipients.computeIfAbsent(session, key -> new HashSet<>());
        var qos = Math.min(message.qos(), options.qos());
        var ids = options.id() == 0 ? List.<Integer>of() : List.of(options.id());
        var isRetained = source == Source.RETAINED || (message.isRetained() && options.keepsRetain());
        flags.add(new Flags(qos, isRetained, ids));
        if (source == Source.RETROACTIVE) {
            flags.add(new Flags(qos, message.isRetained(), ids));
        }
        update();
    }

    /** A message that is resent after a change of the subscription may mix the old and the new options. */
    boolean allows(Session session, Flags actual) {
        var allowed = recipients.getOrDefault(session, Set.of());
        return parts().allMatch(part -> allowed.stream().map(part).anyMatch(part.apply(actual)::equals));
    }

    /** Returns the number of different sessions and flags that {@link #allows} accepts. */
    long variants() {
        return recipients.values().stream().mapToLong(Copy::variantsOf).sum();
    }

    private static long variantsOf(Set<Flags> allowed) {
        return parts().mapToLong(part -> allowed.stream().map(part).distinct().count())
                .reduce(1, Math::multiplyExact);
    }

    private static Stream<Function<Flags, Object>> parts() {
        return Stream.of(Flags::qos, Flags::isRetained, Flags::subscriptionIds);
    }

    /** Applies the recipients' current state. QoS 0 messages need not be kept for an absent client. */
    void update() {
        recipients.forEach((session, flags) -> {
            mayBeSent |= session.isConnected;
            isRequired &= session.isConnected || flags.stream().allMatch(each -> each.qos() > 0);
        });
    }

    /** Mosquitto chooses the member of a shared subscription at once, so any member can hold the message up. */
    boolean isDue() {
        return isRequired && recipients.keySet().stream().allMatch(Session::canReceive);
    }

    String kind() {
        return source.text + (subscription.isShared() ? " of a shared subscription" : "");
    }

    @Override
    public String toString() {
        return message + " for "
                + recipients.keySet().stream().map(Session::client).toList() + " by " + subscription;
    }

    /** Why the subscription gets the message. */
    enum Source {
        PUBLISH("message"),
        WILL("will"),
        RETAINED("retained message"),
        RETROACTIVE("retroactive message");

        private final String text;

        Source(String text) {
            this.text = text;
        }
    }
}
