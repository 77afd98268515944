/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Broker.Interruption;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The ways in which Mosquitto 2.0.11 violates the specification. After a step that meets one, its results prove nothing. */
enum MosquittoFault {
    /** Subscribing again keeps the old No Local and Retain As Published options (3.8.4-3). */
    OLD_OPTIONS,
    /** A connection that resumes a session discards the will of the connection that it takes over (3.1.4). */
    NO_WILL_AT_TAKEOVER,
    /** A will waits for its delay although the session has ended (3.1.2-8). */
    WILL_OUTLASTS_SESSION,
    /** A restart loses a session whose last connection had Clean Start (3.1.2-23). */
    SESSION_LOST_AT_RESTART,
    /** A new shared subscription gets retained messages (4.8.2). */
    RETAINED_FOR_SHARED,
    /** A shared subscription to a topic that starts with {@code $} gets nothing (4.7.2). */
    SHARED_DOLLAR_TOPIC,
    /** A restart loses shared subscriptions (4.1.0-1). */
    SHARED_LOST_AT_RESTART,
    /** A session no longer expires after a restart (4.1.0-2). */
    NO_EXPIRY_AFTER_RESTART,
    /** It miscounts the unacknowledged messages, and sends too many or too few (4.9). */
    RECEIVE_MAXIMUM,
    /** A message loses its expiry interval in its last second (3.3.2-6). */
    LAST_SECOND;

    /** Returns the faults that these steps and interruptions meet. */
    static Set<MosquittoFault> metBy(List<Object> steps) {
        var search = new Search();
        steps.forEach(search::add);
        return search.met;
    }

    private static final class Search {
        final Set<MosquittoFault> met = EnumSet.noneOf(MosquittoFault.class);
        final Set<MosquittoFault> atRestart = EnumSet.noneOf(MosquittoFault.class);
        final Map<String, Step.Connect> connected = new HashMap<>();
        final Map<String, Step.Connect> latest = new HashMap<>();
        final Map<String, Subscription> subscribed = new HashMap<>();
        boolean hasRetained;

        void add(Object step) {
            if (step instanceof Step.Connect connect) {
                var previous = connected.put(connect.client(), connect);
                meet(NO_WILL_AT_TAKEOVER, previous != null && previous.will() != null && !connect.isCleanStart());
                var earlier = latest.put(connect.client(), connect);
                if (earlier != null && (connect.isCleanStart() || earlier.expiry() == Interval.NONE)) {
                    meet(WILL_OUTLASTS_SESSION, willDelay(earlier) > 0);
                }
                meet(RECEIVE_MAXIMUM, connect.receiveMax() > 0);
                hasRetained |=
                        connect.will() != null && connect.will().message().isRetained();
                expiresAfter(connect.expiry());
                if (connect.isCleanStart() && connect.expiry() != Interval.NONE) {
                    atRestart.add(SESSION_LOST_AT_RESTART);
                }
            } else if (step instanceof Step.Disconnect disconnect) {
                var connect = Objects.requireNonNull(connected.remove(disconnect.client()));
                var expiry = Objects.requireNonNullElse(disconnect.expiry(), connect.expiry());
                meet(WILL_OUTLASTS_SESSION, willDelay(connect) > expiry.seconds);
                expiresAfter(expiry);
            } else if (step instanceof Step.Subscribe subscribe) {
                subscribe.subscriptions().forEach(subscription -> add(subscribe.client(), subscription));
            } else if (step instanceof Step.Publish publish) {
                hasRetained |= publish.messages().get(0).isRetained();
                meet(LAST_SECOND, publish.messages().get(0).expiry() == Interval.SHORT);
            } else if (step instanceof Interruption interruption) {
                connected.clear();
                met.addAll(interruption == Interruption.RESTART ? atRestart : Set.of());
            }
        }

        private void add(String client, Subscription next) {
            var previous = subscribed.put(client + " " + next.filter(), next);
            meet(
                    OLD_OPTIONS,
                    previous != null
                            && (previous.isNoLocal() != next.isNoLocal()
                                    || previous.keepsRetain() != next.keepsRetain()));
            if (next.isShared()) {
                meet(RETAINED_FOR_SHARED, hasRetained && next.retainHandling() < 2);
                meet(SHARED_DOLLAR_TOPIC, next.filter().contains("/$t/"));
                atRestart.add(SHARED_LOST_AT_RESTART);
            }
        }

        private static int willDelay(Step.Connect connect) {
            return connect.will() == null ? 0 : connect.will().delay().seconds;
        }

        private void expiresAfter(Interval expiry) {
            if (expiry == Interval.SHORT) {
                atRestart.add(NO_EXPIRY_AFTER_RESTART);
            }
        }

        private void meet(MosquittoFault fault, boolean isMet) {
            if (isMet) {
                met.add(fault);
            }
        }
    }
}
