/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.message.convert.RequestReplyTest;
import io.quorummq.core.artemis.message.convert.WholeBodiesTest;
import io.quorummq.core.artemis.message.selector.SelectorNamesTest;
import io.quorummq.core.artemis.protocol.JmsContractTest;
import io.quorummq.core.artemis.protocol.amqp.AmqpDrainTest;
import io.quorummq.core.artemis.protocol.amqp.AmqpRejectionTest;
import io.quorummq.core.artemis.protocol.amqp.AmqpTransactionTest;
import io.quorummq.core.artemis.protocol.mqtt.MqttDeliveryTest;
import io.quorummq.core.artemis.protocol.mqtt.MqttSessionTest;
import io.quorummq.core.artemis.protocol.session.QualifiedConsumerTest;
import io.quorummq.core.artemis.queue.QueueKindsTest;
import io.quorummq.core.artemis.queue.consumer.BrowsingTest;
import io.quorummq.core.artemis.queue.consumer.SuspendedConsumersTest;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.RemoteMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs the tests of core, AMQP and MQTT clients again in {@link RemoteMode}. */
final class RemoteModeTest {
    static final List<Class<?>> CLIENT_TESTS = List.of(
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

    /** These look for a connection's state on the shard of its destinations. */
    private static final Set<String> FOR_ONE_SHARD = Set.of(
            "temporaryTopicIsRemovedWithSubscriptionThatOutlivesItsOwner",
            "connectionCloseListenersAreCalled",
            "ownerlessSessionPassesToFirstUserWithConsumePermission",
            "unreadableRecordsDisableOnlyTheirOwnSessions");

    @Test
    @ResourceLock("JmsContractTest")
    void jmsContractHoldsAcrossShards() {
        RemoteMode.run(JmsContractTest.class, FOR_ONE_SHARD);
    }

    @Test
    @Tag("slow")
    @ResourceLock("WholeBodiesTest")
    void largeBodiesOfAnotherShardAreNotLost() {
        RemoteMode.run(WholeBodiesTest.class, FOR_ONE_SHARD);
    }

    @LongGroup.Shards
    @ParameterizedTest
    @FieldSource("CLIENT_TESTS")
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard(Class<?> tests) {
        RemoteMode.run(tests, FOR_ONE_SHARD);
    }
}
