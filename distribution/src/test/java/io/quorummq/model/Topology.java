/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static io.quorummq.model.Feature.AUTOMATIC_TARGET;
import static io.quorummq.model.Feature.DEAD_LETTER;
import static io.quorummq.model.Feature.DISABLED_TARGET;
import static io.quorummq.model.Feature.DIVERT;
import static io.quorummq.model.Feature.DROPPING_TARGET;
import static io.quorummq.model.Feature.EXPIRY;
import static io.quorummq.model.Feature.FILTERED_TARGET;
import static io.quorummq.model.Feature.FULL_QUEUE;
import static io.quorummq.model.Feature.FULL_TARGET;
import static io.quorummq.model.Feature.HALF_MESSAGE;
import static io.quorummq.model.Feature.MISSING_TARGET;
import static io.quorummq.model.Feature.ORDERED_GROUP;
import static io.quorummq.model.Feature.PAGING;
import static io.quorummq.model.Feature.PREFIXED_NAME;
import static io.quorummq.model.Feature.PUSH;
import static io.quorummq.model.Feature.QUALIFIED_NAME;
import static io.quorummq.model.Feature.REDRIVE;
import static io.quorummq.model.Feature.REPLAY;
import static io.quorummq.model.Feature.SIZE_LIMIT;
import static io.quorummq.model.Feature.TOPIC;
import static io.quorummq.model.Feature.UNUSED_COPY;
import static io.quorummq.model.Feature.WRONG_QUEUE_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.push.TestEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The destinations of one scenario, and the settings, diverts and subscriptions that connect them. */
final class Topology implements AutoCloseable {
    /** The body of the message that fills a full target. */
    static final String FILLER = "filler";

    private final Scenario scenario;
    private final ModelCluster cluster;
    private final int number;
    private final List<Destination> destinations;
    private final Optional<TestEndpoint> endpoint;
    private boolean isTargetOpen;

    Topology(Scenario scenario, ModelCluster cluster, int number) throws IOException {
        this.scenario = scenario;
        this.cluster = cluster;
        this.number = number;
        this.destinations = IntStream.rangeClosed(0, scenario.links().size())
                .mapToObj(place -> new Destination(cluster.prefix(), nameOf(place), scenario.isTopic(place)))
                .toList();
        this.endpoint = scenario.has(PUSH) ? Optional.of(new TestEndpoint(() -> 200)) : Optional.empty();
    }

    /** An automatic queue's name ends with its source. Its address gets the same name, so every protocol can use it. */
    private String nameOf(int place) {
        return stemOf(place) + (isTarget(place, AUTOMATIC_TARGET) ? cluster.prefix() + nameOf(place - 1) : "x");
    }

    private String stemOf(int place) {
        return "%c%d-%d.".formatted(scenario.zones().charAt(place + 1), number, place);
    }

    private boolean isTarget(int place, Feature... states) {
        return place == scenario.links().size() && scenario.has(states);
    }

    /** Returns the first destination as the producer names it. */
    Destination entrance() {
        var first = at(0);
        if (scenario.has(QUALIFIED_NAME, WRONG_QUEUE_NAME)) {
            return first.withQueue(scenario.has(QUALIFIED_NAME) ? first : first.deadLetters());
        }
        return scenario.has(PREFIXED_NAME) ? first.withAcceptorPrefix() : first;
    }

    Destination at(int place) {
        return destinations.get(place);
    }

    Destination last() {
        return at(destinations.size() - 1);
    }

    /** Returns the queue through which a redrive passes, which is in the zone of the producer. */
    Destination redriveQueue() {
        return new Destination(
                cluster.prefix(), "%c%d-dead.x".formatted(scenario.zones().charAt(0), number), false);
    }

    /** Returns the queues for the messages that are too large for their way, if the scenario can have any. */
    List<Destination> oversizeQueues() {
        var hasOversize = scenario.has(SIZE_LIMIT) || scenario.size().isHuge();
        return destinations.stream()
                .filter(any -> hasOversize)
                .map(Destination::deadLetters)
                .toList();
    }

    /** Returns the queues that exist now. */
    List<Destination> queues() throws Exception {
        var queues = new ArrayList<>(initialQueues());
        if (scenario.has(AUTOMATIC_TARGET) && rest().exists(last())) {
            queues.add(last());
        }
        return queues;
    }

    private List<Destination> initialQueues() {
        return Stream.of(
                        destinations,
                        oversizeQueues(),
                        scenario.target().map(any -> last().deadLetters()).stream()
                                .toList(),
                        scenario.has(REDRIVE) ? List.of(redriveQueue()) : List.<Destination>of())
                .flatMap(List::stream)
                .filter(destination -> !destination.isTopic())
                .filter(queue -> !isTarget(destinations.indexOf(queue), MISSING_TARGET, AUTOMATIC_TARGET))
                .toList();
    }

    /** Returns whether an outbox has messages for one of the destinations before the given one. */
    boolean hasOutboxBefore(int place) {
        var addresses =
                destinations.stream().limit(place).map(Destination::address).toList();
        return cluster.isSpread()
                && cluster.outboxes().stream()
                        .anyMatch(outbox -> addresses.stream().anyMatch(outbox.address()::startsWith));
    }

    long messagesWaitingForTarget() {
        return cluster.outboxes().stream()
                .filter(outbox -> outbox.address().equals(last().address()))
                .mapToLong(OutboxListing.Entry::messages)
                .sum();
    }

    List<TestEndpoint.Post> pushed() {
        return endpoint.orElseThrow().posts;
    }

    String addressSettings() {
        var xml = new StringBuilder();
        for (var place = 0; place < destinations.size(); place++) {
            var isDeadLettering = linkFrom(place, DEAD_LETTER);
            xml.append("<address-setting match='%s'><dead-letter-address>%s</dead-letter-address>"
                    .formatted(
                            at(place).address(),
                            (isDeadLettering ? at(place + 1) : at(place).deadLetters()).address()));
            // An HTTP receiver dead-letters its messages explicitly.
            if (isDeadLettering && !scenario.receiver().isHttp()) {
                xml.append("<max-delivery-attempts>1</max-delivery-attempts>");
            }
            if (linkFrom(place, EXPIRY)) {
                xml.append("<expiry-address>%s</expiry-address>"
                        .formatted(at(place + 1).address()));
            }
            if (scenario.has(PAGING) && !isTarget(place, DROPPING_TARGET, FULL_TARGET)) {
                xml.append("<max-size-bytes>1</max-size-bytes><page-size-bytes>300K</page-size-bytes>");
            }
            xml.append(stateSettings(place)).append("</address-setting>");
        }
        return xml.toString();
    }

    private String stateSettings(int place) {
        if ((scenario.has(FULL_QUEUE) && place == scenario.firstQueue())
                || (isTarget(place, DROPPING_TARGET, FULL_TARGET) && !isTargetOpen)) {
            return "<max-size-messages>1</max-size-messages><address-full-policy>%s</address-full-policy>"
                    .formatted(scenario.has(DROPPING_TARGET) ? "DROP" : "FAIL");
        }
        if (isTarget(place + 1, AUTOMATIC_TARGET)) {
            return "<auto-create-%s-resources>true</auto-create-%1$s-resources><%1$s-queue-prefix>%s</%1$s-queue-prefix>"
                    .formatted(
                            scenario.endsWith(EXPIRY) ? "expiry" : "dead-letter", cluster.prefix() + stemOf(place + 1));
        }
        return isTarget(place, MISSING_TARGET)
                ? "<auto-create-queues>false</auto-create-queues><auto-create-addresses>false</auto-create-addresses>"
                : "";
    }

    /** Declares the target if the REST API cannot create it. */
    String addresses() {
        if (!scenario.has(DISABLED_TARGET, FILTERED_TARGET)) {
            return "";
        }
        var isFiltered = scenario.has(FILTERED_TARGET);
        var filter = isFiltered ? "<filter string=\"color = '%s'\"/>".formatted(scenario.acceptedColor()) : "";
        return "<address name='%s'><anycast><queue name='%1$s' enabled='%s'>%s</queue></anycast></address>"
                .formatted(last().address(), isFiltered || isTargetOpen, filter);
    }

    /** Makes the next configuration enable the target, or lift its limit. */
    void openTarget() {
        isTargetOpen = true;
    }

    String diverts() {
        var place = scenario.links().indexOf(DIVERT);
        return (place < 0 ? "" : divert(at(place), at(place + 1), true))
                + unusedTopic().map(topic -> divert(last(), topic, false)).orElse("");
    }

    private static String divert(Destination from, Destination to, boolean isExclusive) {
        return """
               <divert name='%s-divert'><address>%1$s</address><forwarding-address>%s</forwarding-address>
               <exclusive>%s</exclusive><routing-type>%s</routing-type></divert>
               """.formatted(from.address(), to.address(), isExclusive, to.isTopic() ? "MULTICAST" : "ANYCAST");
    }

    private Optional<Destination> unusedTopic() {
        var name = "%c%d-unused.x".formatted(scenario.zones().charAt(0), number);
        return Optional.of(new Destination(cluster.prefix(), name, true)).filter(any -> scenario.has(UNUSED_COPY));
    }

    private List<Destination> topics() {
        return Stream.concat(destinations.stream().filter(Destination::isTopic), unusedTopic().stream())
                .toList();
    }

    void create() throws Exception {
        for (var topic : topics()) {
            cmq().call("DeclareTopic", topic, Map.of());
        }
        for (var queue : initialQueues()) {
            createQueue(queue);
        }
        if (scenario.hasFullTarget()) {
            rest().call("POST", last().path() + "/batch-send", Map.of("messages", List.of(Map.of("body", FILLER))));
        }
        if (endpoint.isPresent()) {
            var push = Map.of("protocol", "http", "endpoint", endpoint.get().address(), "contentFormat", "SIMPLIFIED");
            rest().call("PUT", last().path() + "/subscriptions/all", push);
        } else if (scenario.hasSubscriber()) {
            if (scenario.features().equals(List.of(Feature.NO_LOCAL))) {
                verifyOwnMessageIsSkipped();
            }
            subscriber().subscribe(scenario, last(), 0, Duration.ZERO);
        }
    }

    /** The scenario's own messages come from other connections, so they cannot show that no-local skips any. */
    private void verifyOwnMessageIsSkipped() throws Exception {
        var other = new Outgoing(scenario, 98, 100);
        assertThat(subscriber().receiveAfterOwn(last(), new Outgoing(scenario, 99, 100), other))
                .as("the first message of a no-local subscriber")
                .containsExactly(other.asReceived());
    }

    /** Creates a queue and the subscription that feeds it. */
    void createQueue(Destination queue) throws Exception {
        var place = destinations.indexOf(queue);
        var isFirst = place == scenario.firstQueue();
        if (!isTarget(place, DISABLED_TARGET, FILTERED_TARGET)) {
            rest().call("PUT", queue.path(), Map.of("orderedGroups", isFirst && scenario.has(ORDERED_GROUP)));
        }
        var bytesMax = isFirst && scenario.has(SIZE_LIMIT) ? "65536" : "null";
        rest().call("PATCH", queue.path(), "{\"maxMessageBytes\": " + bytesMax + "}");
        if (isFirst && scenario.has(HALF_MESSAGE)) {
            cmq().call("SetQueueAttributes", queue, Map.of("transaction", "1", "firstQueryInterval", "3600"));
        }
        if (scenario.has(REPLAY)
                && place
                        == scenario.restingPlace(
                                Scenario.SEND_STEPS + scenario.clientSteps().indexOf(REPLAY))) {
            rest().call("PATCH", queue.path(), Map.of("rewindSeconds", 7200));
        }
        if (linkFrom(place - 1, TOPIC)) {
            rest().call(
                            "PUT",
                            at(place - 1).path() + "/subscriptions/all",
                            Map.of("protocol", "queue", "endpoint", queue.name()));
        }
    }

    /** Deletes the destinations, to which no settings may refer any more. */
    void delete() throws Exception {
        if (endpoint.isPresent()) {
            rest().call("DELETE", last().path() + "/subscriptions/all");
            pushed().clear();
        } else if (scenario.hasSubscriber()) {
            subscriber().unsubscribe(last());
        }
        for (var destination :
                Stream.concat(queues().stream(), topics().stream()).toList()) {
            rest().call("DELETE", destination.path());
        }
    }

    private boolean linkFrom(int place, Feature link) {
        return place >= 0 && place == scenario.links().indexOf(link);
    }

    Client producer() {
        return cluster.client(
                scenario.sender(), cluster.producer(scenario.zones().charAt(0)), number);
    }

    Client consumer(Protocol protocol, Destination of) {
        var zone = needsNearLogin() ? of.zone() : ModelCluster.zoneAfter(of.zone(), 1 + (int) (scenario.seed() & 1));
        return cluster.client(protocol, cluster.consumer(zone), number + 1);
    }

    /** Returns whether the manual requires a consumer to log in on the shard of its queue. */
    private boolean needsNearLogin() {
        return Size.mayExceedForwardingLimit(scenario);
    }

    JmsLibraryClient subscriber() {
        return (JmsLibraryClient) consumer(scenario.receiver(), last());
    }

    RestClient rest() {
        return (RestClient) consumer(Protocol.REST, last());
    }

    CmqApiClient cmq() {
        return (CmqApiClient) consumer(Protocol.CMQ, last());
    }

    @Override
    public void close() {
        endpoint.ifPresent(TestEndpoint::close);
    }
}
