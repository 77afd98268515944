/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Step.Acks;
import io.quorummq.mqtt.Step.Ending;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates one scenario. Each has its own taste, such as for shared subscriptions, so that rare steps meet. */
final class ScenarioGenerator {
    private static final List<String> LEVELS =
            List.of("b", "b", "b", "", "b.c", "b c", "b*", "*", "ü", "b\\c", "b\\/c", "$b");
    private static final int BURST_MAX = 200;
    private static final int LARGE_BYTES = 150_000;

    private final Random random;
    private final String name;
    private final AddressSetting setting;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> topics = new ArrayList<>();
    private final List<String> filters = new ArrayList<>();
    private final int sharedPercent;
    private final int retainPercent;
    private final int willPercent;
    private final int holdPercent;
    private final int shortPercent;
    private List<Step> steps = new ArrayList<>();
    private Step.@Nullable BeginPublish unfinished;
    private boolean hasBurst;
    private int lastNumber;

    ScenarioGenerator(Random random, String name, AddressSetting setting, boolean hasListener) {
        this.random = random;
        this.name = name;
        this.setting = setting;
        sharedPercent = pick(0, 0, 30, 90);
        retainPercent = pick(0, 20, 60);
        willPercent = pick(0, 0, 60);
        holdPercent = pick(0, 30, 70);
        shortPercent = hasListener ? 30 : pick(0, 0, 30);
        for (var id : List.of("-a", "-b", "-c").subList(0, pick(2, 3, 3))) {
            clients.add(new Client(name + id, hasListener || chance(60)));
        }
        if (hasListener) {
            clients.add(new Client(Scenario.listener(name), chance(50)));
        }
        var level = pick(LEVELS);
        Stream.of("a", "a/" + level, level).limit(pick(1, 2, 3)).forEach(own -> topics.add(Scenario.topic(name, own)));
        if (chance(10)) {
            topics.add("$" + topics.get(0));
        }
        var wildcards = Stream.of("#", "+", "a/#", "a/+", "+/" + level, "+/#").map(own -> Scenario.topic(name, own));
        var candidates = Stream.concat(wildcards, Stream.of("+/" + name + "/#", "+/" + name + "/a"))
                .toList();
        for (var count = pick(1, 2, 4); count > 0; count--) {
            filters.add(chance(50) ? pick(topics) : pick(candidates));
        }
    }

    Scenario generate(int interruptions) {
        var phases = new ArrayList<List<Step>>();
        for (var phase = 0; phase <= interruptions; phase++) {
            steps = new ArrayList<>();
            addPhase(phase == 0);
            if (phase == interruptions) {
                drain();
            } else {
                if (chance(25)) {
                    beginPublish(pick(clients));
                }
                clients.forEach(client -> client.isConnected = false);
            }
            phases.add(steps);
        }
        return new Scenario(name, phases);
    }

    private void addPhase(boolean isFirst) {
        finishPublish();
        var observer = Scenario.observer(name);
        steps.add(Step.Connect.clean(observer));
        if (willPercent > 0) {
            steps.add(new Step.Subscribe(observer, List.of(new Subscription(willTopic(), 1, false, false, 2, 0))));
        }
        if (isFirst) {
            for (var client : clients) {
                connect(client);
                subscribe(client);
            }
        }
        var count = 3 + random.nextInt(pick(6, 25));
        var waitAt = shortPercent > 0 ? count / 2 + random.nextInt(count / 2) : -1;
        for (var i = 0; i < count; i++) {
            addStep(pick(clients));
            if (i == waitAt) {
                steps.add(new Step.Wait());
            }
        }
    }

    private void addStep(Client client) {
        var kind = random.nextInt(100);
        if (!client.isConnected) {
            if (kind < 55) {
                connect(client);
            } else {
                steps.add(new Step.Publish(Scenario.observer(name), List.of(message(true))));
            }
        } else if (kind < 36) {
            steps.add(new Step.Publish(client.id, List.of(message(client.isMqtt5))));
        } else if (kind < 52) {
            subscribe(client);
        } else if (kind < 57) {
            var filter = client.subscribed.isEmpty()
                    ? pick(filters)
                    : pick(client.subscribed).filter();
            steps.add(new Step.Unsubscribe(client.id, filter));
        } else if (kind < 74) {
            disconnect(client);
        } else if (kind < 80) {
            connect(client);
        } else if (kind < 89) {
            steps.add(new Step.Acknowledge(client.id, pick(1, 1, 2, 5)));
        } else if (kind < 93) {
            steps.add(new Step.SetAcks(client.id, !client.isListener() && chance(holdPercent)));
        } else if (kind < 96) {
            burst(client);
        } else if (kind < 99) {
            beginPublish(client);
            finishPublish();
        } else if (!client.isListener()) {
            // This is more often than the default of max-delivery-attempts.
            for (var i = 0; i < 12; i++) {
                resume(client, Acks.HELD);
            }
        }
    }

    private void connect(Client client) {
        var isCleanStart = chance(25);
        var expiry = isCleanStart ? Interval.NONE : Interval.LONG;
        if (client.isMqtt5) {
            expiry = chance(shortPercent) ? Interval.SHORT : chance(20) ? Interval.NONE : Interval.LONG;
        }
        var isPlain = client.isListener();
        var receiveMax = client.isMqtt5 && !isPlain && chance(30) ? pick(1, 2, 5) : 0;
        var acks = !isPlain && chance(holdPercent) ? pick(Acks.HELD, Acks.HELD, Acks.OLD_AT_ONCE) : Acks.AT_ONCE;
        add(client, new Step.Connect(client.id, client.isMqtt5, isCleanStart, expiry, receiveMax, will(client), acks));
    }

    private void resume(Client client, Acks acks) {
        add(client, new Step.Connect(client.id, client.isMqtt5, false, Interval.LONG, 0, null, acks));
    }

    private void add(Client client, Step.Connect connect) {
        client.isConnected = true;
        client.expiry = connect.expiry();
        steps.add(connect);
    }

    /** The observer waits for each will, so it must not expire. */
    private Step.@Nullable Will will(Client client) {
        var needsExpiry = setting == AddressSetting.EXPIRY_DELAY;
        if (!chance(willPercent) || (needsExpiry && !client.isMqtt5)) {
            return null;
        }
        var expiry = needsExpiry || (client.isMqtt5 && chance(30)) ? Interval.LONG : Interval.NONE;
        var hasProperties = client.isMqtt5 && chance(30);
        var message = new Message(++lastNumber, willTopic(), qos(), chance(retainPercent), expiry, 1, hasProperties);
        var delay = client.isMqtt5 ? pick(Interval.NONE, Interval.LONG) : Interval.NONE;
        return new Step.Will(message, client.isMqtt5 && chance(shortPercent) ? Interval.SHORT : delay);
    }

    private String willTopic() {
        return Scenario.topic(name, "a/will");
    }

    private void disconnect(Client client) {
        var ending = client.isMqtt5 ? pick(Ending.values()) : pick(Ending.DISCONNECT, Ending.DROP);
        var changesExpiry = client.isMqtt5 && ending != Ending.DROP && client.expiry != Interval.NONE && chance(20);
        var expiry = chance(shortPercent) ? Interval.SHORT : pick(Interval.NONE, Interval.LONG);
        steps.add(new Step.Disconnect(client.id, ending, changesExpiry ? expiry : null));
        client.isConnected = false;
    }

    private void subscribe(Client client) {
        var id = client.isMqtt5 && chance(60) ? ++lastNumber : 0;
        var subscriptions = new ArrayList<Subscription>();
        for (var count = pick(1, 1, 1, 2); count > 0; count--) {
            var next = subscription(client, id);
            if (client.subscribed.stream().noneMatch(other -> areConfusable(next, other))
                    && subscriptions.stream().noneMatch(other -> other.filter().equals(next.filter()))) {
                subscriptions.add(next);
                client.subscribed.add(next);
            }
        }
        if (!subscriptions.isEmpty()) {
            steps.add(new Step.Subscribe(client.id, subscriptions));
        }
    }

    private Subscription subscription(Client client, int id) {
        var isShared = !client.isListener() && chance(sharedPercent);
        var share = setting == AddressSetting.ONE_CONSUMER ? client.id + "-g" : name + pick("-g", "-g", "-g", "-h");
        var filter = client.isListener() ? "#" : (isShared ? "$share/" + share + "/" : "") + pick(filters);
        return client.isMqtt5
                ? new Subscription(filter, qos(), !isShared && chance(30), chance(40), pick(0, 0, 1, 2), id)
                : new Subscription(filter, qos(), false, false, 0, 0);
    }

    /** Other rules apply to the copy of a shared subscription, so its client must be able to recognize it. */
    private boolean areConfusable(Subscription one, Subscription other) {
        return (one.isShared() || other.isShared())
                && one.id() == other.id()
                && !one.filter().equals(other.filter())
                && Stream.concat(topics.stream(), Stream.of(willTopic(), Scenario.topic(name, "sync")))
                        .anyMatch(topic -> one.matches(topic) && other.matches(topic));
    }

    private Message message(boolean isMqtt5) {
        var isRetained = chance(retainPercent);
        if (chance(isRetained ? 15 : 2)) {
            return new Message(++lastNumber, pick(topics), qos(), isRetained, Interval.NONE, 0, false);
        }
        var longPercent = setting == AddressSetting.EXPIRY_DELAY ? 70 : 20;
        var expiry = chance(shortPercent) ? Interval.SHORT : chance(longPercent) ? Interval.LONG : Interval.NONE;
        var size = chance(3) ? LARGE_BYTES : 1;
        return isMqtt5
                ? new Message(++lastNumber, pick(topics), qos(), isRetained, expiry, size, chance(25))
                : new Message(++lastNumber, pick(topics), qos(), isRetained, Interval.NONE, size, false);
    }

    private void burst(Client client) {
        var count = hasBurst || chance(70) ? 2 + random.nextInt(12) : 1 + random.nextInt(BURST_MAX);
        hasBurst |= count > 13;
        var qos = qos();
        var isRetained = chance(retainPercent / 2);
        var messages = Stream.generate(
                        () -> new Message(++lastNumber, pick(topics), qos, isRetained, Interval.NONE, 1, false))
                .limit(count);
        steps.add(new Step.Publish(client.id, messages.toList()));
    }

    /** A broker may forward the message at PUBLISH or at PUBREL, so no subscription may begin in between. */
    private void beginPublish(Client client) {
        resume(client, Acks.AT_ONCE);
        var message = new Message(++lastNumber, pick(topics), 2, false, Interval.NONE, 1, false);
        unfinished = new Step.BeginPublish(client.id, message);
        steps.add(unfinished);
    }

    private void finishPublish() {
        var begun = unfinished;
        if (begun != null) {
            clients.stream().filter(client -> client.id.equals(begun.client())).forEach(c -> resume(c, Acks.AT_ONCE));
            steps.add(new Step.FinishPublish(begun.client(), begun.message(), chance(60)));
            unfinished = null;
        }
    }

    /** Receives all that is left. A last message on each topic follows any message that should not be there. */
    private void drain() {
        for (var client : clients) {
            if (client.isConnected) {
                steps.add(new Step.SetAcks(client.id, false));
            } else {
                resume(client, Acks.AT_ONCE);
            }
        }
        var markers = Stream.concat(topics.stream(), Stream.of(willTopic()))
                .map(topic -> Message.plain(++lastNumber, topic, Interval.LONG));
        steps.add(new Step.Publish(Scenario.observer(name), markers.toList()));
    }

    private int qos() {
        return pick(0, 1, 1, 2, 2);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private final class Client {
        final String id;
        final boolean isMqtt5;
        /** Includes the subscriptions that have ended. */
        final List<Subscription> subscribed = new ArrayList<>();

        Interval expiry = Interval.NONE;
        boolean isConnected;

        Client(String id, boolean isMqtt5) {
            this.id = id;
            this.isMqtt5 = isMqtt5;
        }

        boolean isListener() {
            return id.equals(Scenario.listener(name));
        }
    }
}
