/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.testing.RemoteMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs one of the tests of core, AMQP and MQTT clients again in {@link RemoteMode}. */
final class RemoteModeTest {
    private static final List<Class<?>> CLIENT_TESTS = List.of(
            AmqpDrainTest.class,
            AmqpRejectionTest.class,
            AmqpTransactionTest.class,
            BrowsingTest.class,
            JmsContractTest.class,
            MqttDeliveryTest.class,
            MqttSessionTest.class,
            QualifiedConsumerTest.class,
            QueueKindsTest.class,
            SuspendedConsumersTest.class,
            RequestReplyTest.class,
            SelectorNamesTest.class);

    /** These look for a connection's state on the shard of its destinations, or need that shard to reject a send. */
    private static final Set<String> FOR_ONE_SHARD = Set.of(
            "temporaryTopicIsRemovedWithSubscriptionThatOutlivesItsOwner",
            "connectionCloseListenersAreCalled",
            "ownerlessSessionPassesToFirstUserWithConsumePermission",
            "rejectedMessageIsReportedAndNotAcknowledged");

    @Test
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard() {
        RemoteMode.runInTurn(CLIENT_TESTS, FOR_ONE_SHARD);
    }
}
