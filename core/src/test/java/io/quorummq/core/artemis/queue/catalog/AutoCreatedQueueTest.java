/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

/** Tests queues that are auto-created by a send. */
final class AutoCreatedQueueTest {
    @TempDir
    private Path home;

    @TempDir
    private Path copy;

    /** Simulates a crash by copying the files immediately after the send. */
    @RepeatedTest(3)
    void autoCreatedQueueIsDurableWithItsFirstMessage() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.amqp();
                var session = connection.createSession();
                var producer = session.createProducer(null)) {
            producer.send(session.createQueue("new"), session.createTextMessage("first"));
            copyData();
        }

        try (var engine = TestEngine.inMemory(copy);
                var connection = engine.amqp();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue("new"))) {
            var received = consumer.receive(3000);
            assertThat(received).isNotNull();
            assertThat(received.getBody(String.class)).isEqualTo("first");
        }
    }

    private void copyData() throws IOException {
        try (var files = Files.walk(home.resolve("data"))) {
            for (var file : files.sorted().toList()) {
                Files.copy(file, copy.resolve(home.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
