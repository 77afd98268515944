/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.lockmanager.DistributedLock;
import org.apache.activemq.artemis.lockmanager.DistributedLockManager;
import org.apache.activemq.artemis.lockmanager.MutableLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an acceptor that opens only while the broker holds a distributed lock. */
public final class LockedAcceptorTest {
    private static final String LOCKED = """
              <acceptor name="locked" lock-coordinator="clients">tcp://127.0.0.1:0</acceptor>
            </acceptors>
            <lock-coordinators><lock-coordinator name="clients">
              <class-name>%s</class-name><lock-id>clients</lock-id>
            </lock-coordinator></lock-coordinators>""".formatted(UnreachableLocks.class.getName());

    @Test
    void engineStartsWithoutTheLock(@TempDir Path home) {
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("</acceptors>", LOCKED))) {
            var acceptors = engine.server().getRemotingService();

            assertThat(acceptors.getAcceptor("all").isStarted()).isTrue();
            assertThat(acceptors.getAcceptor("locked").isStarted()).isFalse();
        }
    }

    /** A lock service that never grants a lock. */
    public record UnreachableLocks(Map<String, String> properties) implements DistributedLockManager {
        @Override
        public void addUnavailableManagerListener(UnavailableManagerListener listener) {}

        @Override
        public void removeUnavailableManagerListener(UnavailableManagerListener listener) {}

        @Override
        public boolean start(long timeout, TimeUnit unit) {
            return false;
        }

        @Override
        public void start() {}

        @Override
        public boolean isStarted() {
            return false;
        }

        @Override
        public void stop() {}

        @Override
        public DistributedLock getDistributedLock(String id) throws ExecutionException {
            throw new ExecutionException("unreachable", null);
        }

        @Override
        public MutableLong getMutableLong(String id) throws ExecutionException {
            throw new ExecutionException("unreachable", null);
        }
    }
}
