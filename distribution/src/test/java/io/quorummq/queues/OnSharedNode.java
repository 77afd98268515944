/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The tests of one class share a node; the clients of each end with it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnSharedNode {
    SharedNode shared;

    /** The node's {@code broker.xml}, made from that of a new home. */
    String brokerXml(String usual) {
        return usual;
    }

    @BeforeAll
    final void start(@TempDir Path directory) throws IOException {
        shared = new SharedNode(directory, this::brokerXml);
    }

    @AfterEach
    final void disconnect() throws Exception {
        shared.closeClients();
    }

    @AfterAll
    final void stop() {
        shared.close();
    }
}
