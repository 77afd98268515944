/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LockOrderCheckTest {
    @TempDir
    Path home;

    @Test
    void violationsFailTheTestWhenTheEngineStops() {
        var engine = TestEngine.inMemory(home);
        engine.create();
        var server = engine.server();
        QueueImpl queue = engine.gate();
        var depageLock = (ReentrantLock) ArtemisFields.QUEUE_DEPAGE_LOCK.get(queue);

        synchronized (queue) {
            server.getAddressInfo(queue.getAddress());
        }
        depageLock.lock();
        try {
            server.getAddressInfo(queue.getAddress());
        } finally {
            depageLock.unlock();
        }
        synchronized (server.getPostOffice().getNotificationLock()) {
            server.getPostOffice().getBinding(queue.getName());
        }

        assertThatThrownBy(engine::close)
                .isInstanceOf(AssertionError.class)
                .satisfies(failure -> assertThat(failure.getSuppressed())
                        .extracting(Throwable::getMessage)
                        .containsExactlyInAnyOrder(
                                "getAddressInfo(orders) under the monitor of queue orders",
                                "getAddressInfo(orders) under the depage lock of queue orders",
                                "getBinding(orders) under the notification lock"));
    }

    @Test
    void retroactiveAddressMayRouteUnderTheMonitor() throws Exception {
        try (var engine = TestEngine.with(home, "<retroactive-message-count>10</retroactive-message-count>")) {
            engine.create();
            engine.send("early");
            var retained = engine.server().locateQueue("$.artemis.internal.orders.queue.anycast.retro");
            await().until(() -> retained.getMessageCount() == 1);

            var late = engine.server()
                    .createQueue(
                            QueueConfiguration.of("late").setAddress("orders").setRoutingType(RoutingType.ANYCAST));

            await().until(() -> late.getMessageCount() == 1);
        }
    }
}
