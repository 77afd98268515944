/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that new queues and users behave the same in a new cluster as in one that any release has created. The nodes are
 * processes, because the table includes their logging and a crash.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SameBehaviorIT {
    private static final String EXPECTED = """
            retention and size limit of a queue from command    | none none
            retention and size limit of a queue from rest       | none none
            retention and size limit of a queue from console    | none none
            retention and size limit of a queue from cmq        | 345600 65536
            5 MB message for a topic from rest                  | confirmed
            5 MB body, read after its consumer has closed       | 5242880
            REST send to a name in another letter case          | 404
            queue delete asks at a terminal                     | true
            user without a grant, by command                    | rejected
            user without a grant, by REST                       | 400
            user with a key of one character                    | 400
            administrator: send, browse, users, console users   | 201 200 200 200
            full access: send, browse, users, console users     | 201 200 403 403
            viewer: send, browse, users, console users          | 403 403 200 200
            sender: send, browse, users, console users          | 201 403 403 403
            previous key after a new one was set                | 401
            deletion of another user's subscription             | 403
            subscription is held when its owner is removed      | true
            STOMP send to /queue/NAME reaches the queue NAME    | true
            JMS deliveries before a message goes to DLQ         | 10
            REST deliveries before a message goes to DLQ        | 10
            expired message goes to ExpiryQueue                 | true
            half message for a queue without transactions       | rejected
            checked send to a full queue of another shard       | rejected
            audit.log records a new user                        | true
            Qpid JMS redelivered flag after a crash             | true
            """;

    @TempDir
    private Path directory;

    @Test
    @LongGroup.Upgrade
    void newCluster() throws Exception {
        // The ports of this recording are used by the fewest other tests.
        var release = ReleaseFixtures.V0_3_0;
        StoredCluster.create(release, directory);

        assertBehavesAsExpected(release);
    }

    /** Its configuration and its data differ most from those of a new cluster. */
    @Test
    void clusterOfTheFirstRelease() throws Exception {
        clusterOfRelease(ReleaseFixtures.V0_1_0, "one-node");
    }

    @LongGroup.Upgrade
    @ParameterizedTest
    @CsvSource({"V0_2_0, one-node", "V0_3_0, one-node", "V0_4_0, one-node", "V0_5_0, one-node", "V0_5_0, no-settings"})
    void clusterOfRelease(ReleaseFixtures release, String archive) throws Exception {
        release.unpack(archive, directory);

        assertBehavesAsExpected(release);
    }

    @SuppressWarnings("try")
    private void assertBehavesAsExpected(ReleaseFixtures release) throws Exception {
        var home = InstanceDirectory.at(directory.resolve("n1"));
        Files.writeString(
                home.brokerXml(),
                Files.readString(home.brokerXml()).replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,STOMP;"));
        try (var ports = new ReleasePorts(release);
                var endpoint = new StoredPushEndpoint(release.pushPort());
                var nodes = new NodeProcesses(directory)) {
            start(nodes);
            var table = new BehaviorTable(
                    home, NodeEndpoints.atOffset(release.ports().offset()));

            var observed = table.observe(() -> {
                nodes.killAll();
                return start(nodes);
            });

            observed.assertEquals("The behavior", EXPECTED);
        }
    }

    private static InstanceDirectory start(NodeProcesses nodes) throws IOException {
        var home = nodes.start(OldRelease.currentInstallation(), "n1");
        nodes.awaitLevel(home, ReplicatedFeatureLevel.OWN);
        nodes.awaitSuccess(home, "queue", "show", "DLQ");
        return home;
    }
}
