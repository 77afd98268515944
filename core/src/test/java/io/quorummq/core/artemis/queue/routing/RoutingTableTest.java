/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.routing.RoutingCase.From;
import io.quorummq.core.artemis.queue.routing.RoutingCase.TargetState;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests every origin of a message against every state of its target. Each message has exactly one result:
 *
 * <ul>
 *   <li>{@code stored}: the target has it.
 *   <li>{@code rejected}: its sender gets an error.
 *   <li>{@code kept}: it stays in the queue that it was to leave.
 *   <li>{@code waits}: it stays in an outbox, which reports the reason.
 *   <li>{@code dead}: it is an undeliverable dead letter.
 *   <li>{@code -reason}: it is dropped as configured, and counted with that reason.
 * </ul>
 *
 * A dot marks a case that cannot occur. A missing target cannot be auto-created, and a purging one has
 * {@code purge-on-no-consumers}. The copying divert gets an AMQP message, whose copy is still meant for a queue.
 * A cell has two results where a core client may learn from its flow control that the address is full.
 *
 * <p>The same tables hold while listeners are connected. They get a message at most once, and only if it is stored or dropped.
 */
@Tag("slow")
@TestMethodOrder(OrderAnnotation.class)
final class RoutingTableTest {
    private static final String ONE_SHARD = """
            origin             READY      MISSING    DISABLED   FILTERED   PURGING    FULL_DROP  FULL_FAIL  EMPTY_TOPIC
            CORE               stored     rejected   -disabled  -filter    -purged    -full      rejected   -nobody
            CORE_PREFIX        stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            CORE_QUALIFIED     stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            CORE_WRONG_QUEUE   dead       rejected   dead       dead       dead       dead       dead|rejected rejected
            JMS                stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            JMS_PREFIX         stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            JMS_QUALIFIED      stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            JMS_WRONG_QUEUE    dead       rejected   dead       dead       dead       dead       dead|rejected rejected
            JMS_TRANSACTION    stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            AMQP               stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            AMQP_PREFIX        stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            AMQP_QUALIFIED     stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            AMQP_WRONG_QUEUE   dead       rejected   dead       dead       dead       dead       dead       rejected
            AMQP_ANONYMOUS     stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            AMQP_TRANSACTION   stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            STOMP              stored     rejected   -disabled  -filter    -purged    -full      rejected   -nobody
            STOMP_PREFIX       stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            STOMP_QUALIFIED    stored     rejected   -disabled  -filter    -purged    -full      rejected   rejected
            STOMP_WRONG_QUEUE  dead       rejected   dead       dead       dead       dead       dead       rejected
            MQTT               stored     -nobody    -disabled  -filter    -purged    -full      rejected   -nobody
            MQTT_WILL          stored     -nobody    -disabled  -filter    -purged    -full      -full      -nobody
            HTTP_SEND          stored     rejected   rejected   rejected   rejected   -full      rejected   rejected
            HALF_COMMIT        stored     rejected   rejected   rejected   rejected   rejected   rejected   rejected
            FEDERATION         stored     .          dead       dead       .          -full      rejected   .
            HTTP_PUBLISH       stored     stored     dead       dead       -purged    -full      rejected   stored
            CORE_PUBLISH       stored     stored     dead       dead       -purged    -full      rejected   stored
            EXCLUSIVE_DIVERT   stored     dead       -disabled  -filter    -purged    -full      rejected   -nobody
            HTTP_DIVERT        stored     dead       -disabled  -filter    -purged    -full      rejected   -nobody
            COPYING_DIVERT     stored     dead       -disabled  -filter    -purged    -full      rejected   dead
            DEAD_LETTER        stored     kept       kept       kept       kept       kept       kept       kept
            DEAD_REJECTED      stored     kept       kept       kept       kept       kept       kept       kept
            DEAD_LAST_VALUE    stored     kept       kept       kept       kept       kept       kept       kept
            DEAD_AUTOMATIC     stored     stored     stored     stored     stored     kept       kept       stored
            DEAD_DIVERTED      stored     kept       kept       kept       kept       kept       kept       kept
            EXPIRY_SCAN        stored     -expired   dead       dead       dead       dead       dead       -expired
            EXPIRY_DELIVERY    stored     -expired   dead       dead       dead       dead       dead       -expired
            MOVE               stored     kept       kept       stored     kept       kept       kept       kept
            ARTEMIS_MOVE       stored     kept       kept       stored     kept       kept       kept       kept
            ARTEMIS_DEAD       stored     kept       kept       kept       kept       kept       kept       kept
            ARTEMIS_RETRY      stored     kept       kept       kept       kept       kept       kept       kept
            """;

    /** These always run on the target's shard. */
    private static final Set<From> NEVER_FORWARDED = EnumSet.of(From.HTTP_SEND, From.HALF_COMMIT, From.FEDERATION);

    /**
     * All results that differ if the target is on another shard; the others are marked with {@code =}. A message that is in an
     * outbox cannot be rejected or kept any more. An AMQP link may still count on the room that the address had when it opened.
     */
    private static final String OTHER_SHARD = """
            origin             READY  MISSING        DISABLED  FILTERED  PURGING  FULL_DROP  FULL_FAIL       EMPTY_TOPIC
            AMQP               =      =              =         =         =        =          rejected|waits  =
            AMQP_PREFIX        =      =              =         =         =        =          rejected|waits  =
            HTTP_PUBLISH       =      =              =         =         =        =          waits           =
            CORE_PUBLISH       =      =              =         =         =        =          waits           =
            EXCLUSIVE_DIVERT   =      =              =         =         =        =          waits           =
            HTTP_DIVERT        =      =              =         =         =        =          waits           =
            COPYING_DIVERT     =      =              =         =         =        =          waits           =
            DEAD_LETTER        =      dead           waits     dead      dead     waits      waits           dead
            DEAD_REJECTED      =      dead           waits     dead      dead     waits      waits           dead
            DEAD_LAST_VALUE    =      dead           waits     dead      dead     waits      waits           dead
            DEAD_AUTOMATIC     =      =              waits     =         dead     waits      waits           =
            DEAD_DIVERTED      =      dead           waits     dead      dead     waits      waits           dead
            EXPIRY_SCAN        =      dead           waits     =         =        waits      waits           dead
            EXPIRY_DELIVERY    =      dead           waits     =         =        waits      waits           dead
            MOVE               =      =              waits     =         dead     waits      waits           =
            ARTEMIS_MOVE       kept   =              =         kept      =        =          =               =
            ARTEMIS_DEAD       =      dead           waits     dead      dead     waits      waits           dead
            ARTEMIS_RETRY      kept   =              =         =         =        =          =               =
            """;

    /** The sender's shard cannot reach the owner, and confirms the sends that it would otherwise reject. */
    private static final String UNCHECKED = """
            origin             READY      MISSING    FULL_FAIL  EMPTY_TOPIC
            CORE               stored     dead       waits      -nobody
            CORE_PREFIX        stored     dead       waits      dead
            CORE_QUALIFIED     stored     dead       waits      dead
            CORE_WRONG_QUEUE   dead       dead       dead       dead
            JMS                stored     dead       waits      dead
            JMS_PREFIX         stored     dead       waits      dead
            JMS_QUALIFIED      stored     dead       waits      dead
            JMS_WRONG_QUEUE    dead       dead       dead       dead
            JMS_TRANSACTION    stored     dead       waits      dead
            AMQP               stored     dead       waits      dead
            AMQP_PREFIX        stored     dead       waits      dead
            AMQP_QUALIFIED     stored     dead       waits      dead
            AMQP_WRONG_QUEUE   dead       dead       dead       dead
            AMQP_ANONYMOUS     stored     dead       waits      dead
            AMQP_TRANSACTION   stored     dead       waits      dead
            STOMP              stored     dead       waits      -nobody
            STOMP_PREFIX       stored     dead       waits      dead
            STOMP_QUALIFIED    stored     dead       waits      dead
            STOMP_WRONG_QUEUE  dead       dead       dead       dead
            MQTT               stored     -nobody    waits      -nobody
            MQTT_WILL          stored     -nobody    waits      -nobody
            """;

    private static final String FEDERATION = """
            <connectors><connector name="upstream">tcp://127.0.0.1:%d</connector></connectors>
            <federations>
              <federation name="federation" user="%s" password="%s">
                <upstream name="upstream">
                  <static-connectors><connector-ref>upstream</connector-ref></static-connectors>
                  <policy ref="queues"/>
                </upstream>
                <queue-policy name="queues"><include queue-match="federated.#" address-match="#"/></queue-policy>
              </federation>
            </federations>
            <addresses>""";

    /** Durable subscriptions outlast their test. */
    private static final int AFTER_THE_OTHERS = Order.DEFAULT + 1;

    private static ForwardingShards shards;
    private static RoutingClients upstream;
    private static RoutingClients single;
    private static RoutingClients near;
    private static RoutingClients far;

    @BeforeAll
    static void start(@TempDir Path upstreamHome, @TempDir Path singleHome, @TempDir Path directory) throws Exception {
        upstream = new RoutingClients(TestEngine.withBrokerXml(upstreamHome, RoutingClients::brokerXml));
        var link = FEDERATION.formatted(
                upstream.engine.port(), TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        single = new RoutingClients(TestEngine.withBrokerXml(
                singleHome, xml -> RoutingClients.brokerXml(xml).replace("<addresses>", link)));
        shards = new ForwardingShards(directory, home -> TestEngine.withBrokerXml(home, RoutingClients::brokerXml));
        near = new RoutingClients(shards.source);
        far = new RoutingClients(shards.owner);
    }

    @AfterAll
    static void stop() throws JMSException {
        for (var clients : List.of(single, upstream, near, far)) {
            clients.close();
            clients.engine.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> onOneShard() {
        return cases(cells(ONE_SHARD), single, single);
    }

    @TestFactory
    Stream<DynamicTest> onTwoShardsThatCheckSends() {
        shards.answersQueries = true;
        return cases(cellsOnOtherShard(), near, far);
    }

    @TestFactory
    Stream<DynamicTest> onTwoShardsWhileTheOwnerAnswersNoQueries() {
        shards.answersQueries = false;
        return cases(cells(UNCHECKED), near, far);
    }

    @TestFactory
    @Order(AFTER_THE_OTHERS)
    Stream<DynamicTest> listenersChangeNothingForAMissingOrFilteringQueue() {
        return withListeners(EnumSet.of(TargetState.MISSING, TargetState.FILTERED));
    }

    @TestFactory
    @LongGroup.Shards
    @Order(AFTER_THE_OTHERS)
    Stream<DynamicTest> listenersChangeNothingForOtherTargets() {
        return withListeners(EnumSet.complementOf(EnumSet.of(TargetState.MISSING, TargetState.FILTERED)));
    }

    private static Stream<DynamicTest> cases(Stream<Cell> cells, RoutingClients from, RoutingClients owner) {
        return cells.map(cell -> dynamicTest(cell.name(), () -> cell.check(from, owner)));
    }

    /** The listeners of the first shard are also those of another shard for the targets on the second. */
    private static Stream<DynamicTest> withListeners(Set<TargetState> states) {
        var listeners = new Listeners();
        BiFunction<Stream<Cell>, RoutingClients, Stream<DynamicTest>> cases =
                (cells, from) -> cells.filter(cell -> states.contains(cell.state()))
                        // The listeners keep the message that a retry begins with, so its address cannot be filled with
                        // another.
                        .filter(cell -> !cell.name().startsWith("ARTEMIS_RETRY to FULL"))
                        .map(cell -> dynamicTest(
                                cell.name(), () -> cell.checkWithListeners(from, from.equals(single) ? single : far)));
        var connect = dynamicTest("connect", () -> {
            shards.answersQueries = true;
            for (var engine : List.of(single.engine, near.engine)) {
                listeners.connectJms(engine);
            }
            listeners.connectOthers(single.engine);
        });
        return Stream.of(
                        Stream.of(connect),
                        cases.apply(cells(ONE_SHARD), single),
                        cases.apply(cellsOnOtherShard(), near),
                        Stream.of(dynamicTest("stop answering", () -> shards.answersQueries = false)),
                        cases.apply(cells(UNCHECKED), near),
                        Stream.of(dynamicTest("disconnect", listeners::disconnect)))
                .flatMap(tests -> tests);
    }

    private static Stream<Cell> cellsOnOtherShard() {
        var differences = cells(OTHER_SHARD)
                .filter(cell -> !cell.expected().equals("="))
                .collect(Collectors.toMap(Cell::name, cell -> cell));
        return cells(ONE_SHARD)
                .filter(cell -> !NEVER_FORWARDED.contains(cell.origin()))
                .map(cell -> differences.getOrDefault(cell.name(), cell));
    }

    private static Stream<Cell> cells(String table) {
        var rows = table.lines().map(line -> line.split(" +", -1)).toList();
        return rows.stream()
                .skip(1)
                .flatMap(row -> IntStream.range(1, row.length)
                        .filter(column -> !row[column].equals("."))
                        .mapToObj(column ->
                                new Cell(From.valueOf(row[0]), TargetState.valueOf(rows.get(0)[column]), row[column])));
    }

    private record Cell(From origin, TargetState state, String expected) {
        String name() {
            return origin + " to " + state;
        }

        void check(RoutingClients from, RoutingClients owner) throws Exception {
            var routing = new RoutingCase(from, owner, upstream, origin, state);

            routing.run();

            awaitResult(routing, expected);
        }

        /** A message for a topic is not dropped if a listener gets it. */
        void checkWithListeners(RoutingClients from, RoutingClients owner) throws Exception {
            var routing = new RoutingCase(from, owner, upstream, origin, state);
            routing.listen();

            routing.run();

            awaitResult(routing, expected.replace("-nobody", "heard"));
            var isAccepted = expected.startsWith("stored") || expected.contains("-");
            assertThat(routing.heard()).as("listeners of " + name()).isLessThanOrEqualTo(isAccepted ? 1 : 0);
        }

        private void awaitResult(RoutingCase routing, String result) {
            RoutingClients.soon()
                    .untilAsserted(() -> assertThat(routing.result()).as(name()).matches(result));
        }
    }
}
