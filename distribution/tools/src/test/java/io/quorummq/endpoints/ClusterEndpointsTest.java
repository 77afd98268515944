/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterEndpointsTest {
    /** Ensures that the tests use the same URLs that the manual gives to users. */
    @Test
    void manualDocumentsSameUrls() throws Exception {
        var manual = Files.readString(Path.of("..", "..", "docs", "clients", "failover.md"));

        assertThat(manual)
                .contains("(tcp://n1:61616,tcp://n2:61616,tcp://n3:61616)" + ClusterEndpoints.CORE_FAILOVER + "`")
                .contains("failover:(amqp://n1:5672,amqp://n2:5672,amqp://n3:5672)" + ClusterEndpoints.AMQP_FAILOVER
                        + "`");
    }

    @Test
    void everyUrlForTheArtemisClientConfirmsAsynchronousSends() throws Exception {
        var lines = new ArrayList<String>();
        try (var files = Files.walk(Path.of("..", "..", "docs"))) {
            for (var file :
                    files.filter(path -> path.toString().endsWith(".md")).toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }

        assertThat(lines)
                .filteredOn(line -> line.matches("(spring\\.artemis|\\| \\[?(Artemis|Spring Boot)).*tcp://.*"))
                .isNotEmpty()
                .allMatch(line -> line.contains(ClusterEndpoints.CORE_CONFIRMATIONS));
    }

    @Test
    void manualDocumentsSameShortUrls() throws Exception {
        var manual = Files.readString(Path.of("..", "..", "docs", "clients", "failover.md"));
        var endpoints = new ClusterEndpoints(
                List.of(),
                List.of("mq:61616", "other:61616"),
                List.of("mq:5672"),
                new Credential("AKIDme", "my-secret-key"));

        assertThat(manual).contains("`" + endpoints.shortCoreUri() + "`", "`" + endpoints.shortAmqpUri() + "`");
    }
}
