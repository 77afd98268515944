/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each case with its queue on the client's shard and on another, and expects one outcome. It lists what the client was told
 * or has received, and then where messages are. {@code RoutingTableTest} does the same for each origin and state of a queue.
 */
@Tag("slow")
final class QueuePlacementTest {
    private static final String OUTCOMES = """
            FILTER_MISMATCH           | accepted accepted | stored=1
            TOO_LARGE                 | rejected accepted | stored=1
            TOO_LARGE_IN_TRANSACTION  | rejected          |
            LOWERED_SIZE_LIMIT        | accepted rejected | stored=1
            LIMIT_LOWERED_AFTER_SEND  | accepted          | stored=1
            LIMIT_LOWERED_AFTER_HUGE  | accepted          | stored=1
            RAISED_LIMITS             | rejected accepted | stored=1
            DELETED_QUEUE             | accepted rejected |
            QUALIFIED_QUEUE_DELETED   | accepted          | stored=1
            QUALIFIED_QUEUE_GONE      | rejected          |
            SUBSCRIPTION_DELETED      | accepted          | stored=1
            SUBSCRIPTION_GONE         | rejected          |
            FULL_QUEUE                | accepted rejected | stored=1
            DIVERT_BEYOND_LIMITS      | accepted accepted | stored=2
            MISSING_QUEUE             | rejected          |
            AUTO_CREATED_QUEUE        | accepted          | stored=1
            NO_PERMISSION_TO_SEND     | denied            |
            NO_PERMISSION_TO_CREATE   | denied            |
            DUPLICATE_ID              | accepted accepted accepted | stored=2
            REPEATED_TRANSACTION      | accepted rejected | stored=2
            LAST_VALUE                | b2 a3             |
            EXPIRY                    | lasting           | expired=1
            DELAY                     | prompt            | stored=1
            GROUPS                    | a1 a3 b2          |
            PRIORITY                  | high low          |
            TRANSACTION               | kept kept         |
            QUEUE_NAMED_LIKE_TOPIC    | accepted          | stored=1
            QUEUE_INSTEAD_OF_TOPIC    | rejected          |
            TOPIC_NAMED_LIKE_QUEUE    | accepted          |
            TOPIC_INSTEAD_OF_QUEUE    | rejected          |
            """;

    private static LinkedShards shards;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(directory, home -> TestEngine.withBrokerXml(home, PlacementCase::brokerXml), "far");
        List.of(0, 1).forEach(shard -> PlacementCase.addUsers(shards.shard(shard)));
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @TestFactory
    Stream<DynamicTest> outcomeIsTheSameOnBothShards() {
        return OUTCOMES.lines()
                .map(line -> line.split(" *\\| *", -1))
                .flatMap(row -> Stream.of("tcp", "amqp")
                        .flatMap(scheme -> Stream.of(0, 1)
                                .map(owner -> dynamicTest(
                                        row[0] + " over " + scheme + " on shard " + owner,
                                        () -> check(row, scheme, owner)))));
    }

    private static void check(String[] row, String scheme, int owner) throws Exception {
        var name = row[0] + " over " + scheme + " on shard " + owner;
        var placed = new PlacementCase(shards, scheme, owner);

        assertThat(placed.run(PlacementCase.Script.valueOf(row[0]))).as(name).isEqualTo(row[1]);
        eventually(() -> assertThat(placed.messages()).as(name).isEqualTo(row[2]));
    }
}
