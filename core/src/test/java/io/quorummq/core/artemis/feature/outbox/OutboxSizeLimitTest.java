/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the configured size limits of an outbox. */
@Tag("slow")
final class OutboxSizeLimitTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<max-size-bytes>LIMIT</max-size-bytes><address-full-policy>FAIL</address-full-policy>",
                "<max-size-bytes>0</max-size-bytes><page-size-bytes>100K</page-size-bytes>"
                        + "<page-limit-bytes>LIMIT</page-limit-bytes><page-full-policy>FAIL</page-full-policy>"
            })
    void largeBodiesStayInFilesAndCount(String limit, @TempDir Path directory) throws Exception {
        var body = "z".repeat((int) (Runtime.getRuntime().maxMemory() / 1000));
        var settings = "<address-setting match='quorummq.outbox.#'>"
                + limit.replace("LIMIT", Integer.toString(3 * body.length())) + "</address-setting></address-settings>";
        try (var shards = new ForwardingShards(
                directory,
                home -> TestEngine.withBrokerXml(
                        home,
                        xml -> xml.replace("</address-settings>", settings)
                                .replace("<journal-file-size>1M", "<journal-file-size>10M")))) {
            shards.network = ForwardingShards.Network.LOSING_REQUESTS;
            assertFull(shards, List.of(body, body, body));
            shards.send("far", List.of(body, body));
            assertFull(shards, List.of(body));
            assertThat(shards.source.largeBodies()).hasSizeGreaterThanOrEqualTo(2);

            shards.restart(shards.source);
            shards.awaitError("the request was lost");
            assertFull(shards, List.of(body));

            shards.network = ForwardingShards.Network.WORKING;
            shards.awaitForwarded();
            shards.send("far", List.of(body, body));
            assertThat(shards.drain("far", 4).stream().map(body::equals)).containsExactly(true, true, true, true);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> shards.source.largeBodies().isEmpty());
        }
    }

    private static void assertFull(ForwardingShards shards, List<String> bodies) {
        assertThatThrownBy(() -> shards.send("far", bodies)).hasMessageContaining("the outbox for far is full");
    }
}
