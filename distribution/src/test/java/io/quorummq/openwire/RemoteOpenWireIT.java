/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import io.quorummq.testing.RemoteMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs one of the tests of OpenWire clients again in {@link RemoteMode}. */
final class RemoteOpenWireIT {
    private static final List<Class<?>> CLIENT_TESTS = List.of(
            DuplicateDetectionTest.class,
            MultiProtocolTopicTest.class,
            OlderOpenWireClientTest.class,
            OpenWireFramesTest.class,
            OpenWireMessagesTest.class,
            OpenWireTest.class);

    @Test
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard() {
        RemoteMode.runInTurn(CLIENT_TESTS, Set.of());
    }
}
