/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the size of a message never makes a subscriber with an {@code XPATH} selector miss it. */
final class XPathRoutingTest {
    @Test
    void subscriberGetsLargeMatchesAndBodiesBeyondTheLimits(@TempDir Path home) throws Exception {
        var padding = "中x".repeat(200_000);
        var unwanted = List.of("<b>" + padding + "</b>", padding, "<a>");
        var wanted = List.of("<a>" + padding + "</a>", "<a>".repeat(501) + "</a>".repeat(501), "<a/>");
        try (var engine = TestEngine.inMemory(home);
                var core = engine.core();
                var compressing = engine.compressingCore();
                var amqp = engine.amqp()) {
            var receiving = core.createSession();
            var subscriber = receiving.createConsumer(receiving.createTopic("news"), "XPATH '/a'");

            for (var connection : List.of(core, compressing, amqp)) {
                var session = connection.createSession();
                var producer = session.createProducer(session.createTopic("news"));
                for (var body : unwanted) {
                    producer.send(session.createTextMessage(body));
                }
                for (var body : wanted) {
                    producer.send(session.createTextMessage(body));

                    var received = subscriber.receive(30_000);
                    assertThat(received != null && body.equals(received.getBody(String.class)))
                            .as("%d characters from %s", body.length(), connection)
                            .isTrue();
                }
            }
        }
    }
}
