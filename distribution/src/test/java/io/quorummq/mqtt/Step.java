/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An action of a scenario. It does not depend on a broker's responses, so every broker gets the same ones. */
sealed interface Step {
    /** How a client acknowledges the messages that it receives. */
    enum Acks {
        AT_ONCE,
        /** Only in an {@link Acknowledge} step. */
        HELD,
        /** Those of earlier connections directly after CONNACK, before they are resent. All others are held. */
        OLD_AT_ONCE
    }

    /** How a client ends its connection. */
    enum Ending {
        DISCONNECT,
        DISCONNECT_WITH_WILL,
        DROP
    }

    record Will(Message message, Interval delay) {}

    /**
     * Connects, and takes over if the client is connected.
     *
     * @param expiry the session expiry interval; with MQTT 3.1.1, none for a clean session and otherwise long
     * @param receiveMax the client's Receive Maximum, or 0
     */
    record Connect(
            String client,
            boolean isMqtt5,
            boolean isCleanStart,
            Interval expiry,
            int receiveMax,
            @Nullable Will will,
            Acks acks)
            implements Step {
        static Connect clean(String client) {
            return new Connect(client, true, true, Interval.NONE, 0, null, Acks.AT_ONCE);
        }

        @Override
        public String toString() {
            return client + " connects: " + (isMqtt5 ? "5 expiry=" + expiry.seconds : "3.1.1")
                    + (isCleanStart ? " clean" : "")
                    + (receiveMax == 0 ? "" : " receive-max=" + receiveMax)
                    + (will == null ? "" : " will=(" + will.message() + " delay=" + will.delay().seconds + ")")
                    + " acks=" + acks;
        }
    }

    /** @param expiry replaces the session expiry interval */
    record Disconnect(
            String client, Ending ending, @Nullable Interval expiry) implements Step {}

    record Subscribe(String client, List<Subscription> subscriptions) implements Step {}

    record Unsubscribe(String client, String filter) implements Step {}

    /** Sends all messages before it waits for the responses. */
    record Publish(String client, List<Message> messages) implements Step {
        @Override
        public String toString() {
            return client + " publishes " + messages.get(0)
                    + (messages.size() == 1 ? "" : " and " + (messages.size() - 1) + " more");
        }
    }

    /** Publishes with QoS 2 and stops after PUBREC. */
    record BeginPublish(String client, Message message) implements Step {}

    /** Sends the missing PUBREL. A client that has missed PUBREC first repeats the PUBLISH. */
    record FinishPublish(String client, Message message, boolean repeats) implements Step {}

    /** Sends the next packet of the oldest unfinished exchanges. */
    record Acknowledge(String client, int count) implements Step {}

    /** Sends all missing acknowledgements, and then holds those of further messages, or not. */
    record SetAcks(String client, boolean areHeld) implements Step {}

    /** Lets all short intervals pass. */
    record Wait() implements Step {}
}
