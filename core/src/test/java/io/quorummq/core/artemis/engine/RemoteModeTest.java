/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.TestSeed;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs one of the tests of core, AMQP and MQTT clients again in {@link RemoteMode}. The seed chooses it. {@code -Dquorummq.test.remote=true}
 * runs any test of the engine in that mode.
 */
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
        var chosen = CLIENT_TESTS.get(new Random(TestSeed.get()).nextInt(CLIENT_TESTS.size()));
        PostDiscoveryFilter applies =
                test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method
                        && FOR_ONE_SHARD.contains(method.getMethodName())));
        // The mode belongs to this thread, and the build's own listeners must not see the nested run.
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(chosen))
                .filters(applies)
                .enableImplicitConfigurationParameters(false)
                .build();
        var launcher = LauncherFactory.create(LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enablePostDiscoveryFilterAutoRegistration(false)
                .build());
        var listener = new SummaryGeneratingListener();

        var summary = RemoteMode.with(true, () -> {
            launcher.execute(request, listener);
            return listener.getSummary();
        });

        if (!summary.getFailures().isEmpty()) {
            var first = summary.getFailures().get(0);
            throw new AssertionError(
                    chosen.getSimpleName() + " fails across shards: "
                            + first.getTestIdentifier().getUniqueId(),
                    first.getException());
        }
        assertThat(summary.getTestsSucceededCount()).as(chosen.getSimpleName()).isPositive();
    }
}
