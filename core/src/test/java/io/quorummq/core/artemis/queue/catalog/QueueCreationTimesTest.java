/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueCreationTimesTest {
    @TempDir
    Path home;

    @Test
    void creationTimeOfJmsQueueSurvivesRestart() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            try (var connection = engine.core();
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue("jobs"))) {
                producer.send(session.createTextMessage("first"));
            }
            var created = engine.find("jobs").created();

            engine.restart();

            assertThat(engine.find("jobs").created()).isEqualTo(created);
        }
    }

    @Test
    void forcedRemovalOfAnAddressLeavesNoRecordOfItsQueue() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            var server = engine.server();
            var records = server.getStorageManager();
            var before = records.getPersistedKeyValuePairs("quorummq.created").size();
            server.createQueue(QueueConfiguration.of("jobs").setRoutingType(RoutingType.ANYCAST));
            await().until(() ->
                    records.getPersistedKeyValuePairs("quorummq.created").size() > before);

            server.removeAddressInfo(SimpleString.of("jobs"), null, true);

            assertThat(records.getPersistedKeyValuePairs("quorummq.created")).hasSize(before);
        }
    }
}
