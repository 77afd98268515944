/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.reflect.PrivateField;
import java.nio.file.Path;
import java.util.Map;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests the limit of Proton's symbol table. The test is isolated because that table is shared by the whole process.
 */
@Isolated
final class UniqueSymbolsTest {
    @Test
    void uniqueSymbolsOfClientsDoNotAccumulate(@TempDir Path home) throws Exception {
        var table = (Map<?, ?>) PrivateField.named(Symbol.class, "_symbols").get(Symbol.class);
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine)) {
            engine.create();
            try {
                sendUniqueAnnotations(client, 0, 9);

                assertThat(table.size()).isLessThan(6_000);
                assertThat(engine.take("orders", 9)).containsOnly("text");
            } finally {
                table.keySet().removeIf(name -> name.toString().startsWith("x-unique-"));
            }
        }
    }

    private static void sendUniqueAnnotations(AmqpClient client, int from, int to) throws Exception {
        for (var number = from; number < to; number++) {
            var message = Message.create("text");
            for (var i = 0; i < 1_000; i++) {
                message.annotation("x-unique-" + number + "-" + i, i);
            }
            client.send("orders", message);
        }
    }
}
