/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The base class for test classes whose tests share one node. The clients that a test opens are closed after it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedNodeTestBase {
    SharedTenantNode shared;

    /** Returns the node's {@code broker.xml}, given that of a new instance directory. */
    String brokerXml(String usual) {
        return usual;
    }

    @BeforeAll
    final void start(@TempDir Path directory) throws IOException {
        shared = new SharedTenantNode(directory, this::brokerXml);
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
