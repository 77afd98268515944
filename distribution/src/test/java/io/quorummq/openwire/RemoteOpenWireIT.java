/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.RemoteMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs the tests of OpenWire clients again in {@link RemoteMode}. */
@LongGroup.Shards
final class RemoteOpenWireIT {
    static final List<Class<?>> CLIENT_TESTS = List.of(
            CompositeConsumerTest.class,
            DestinationFormsTest.class,
            DuplicateDetectionTest.class,
            MultiProtocolTopicTest.class,
            OlderOpenWireClientTest.class,
            OpenWireFramesTest.class,
            OpenWireMessagesTest.class,
            OpenWireTest.class,
            SuspendedXaTest.class);

    @ParameterizedTest
    @FieldSource("CLIENT_TESTS")
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard(Class<?> tests) {
        RemoteMode.run(tests, Set.of());
    }
}
