/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker plugin that deliberately violates the delivery guarantees in order to test the checkers. For each line of an
 * instruction file, it injects one fault into one message and records what it did.
 */
public final class FaultyPlugin implements ActiveMQServerPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(FaultyPlugin.class);
    private static final Duration LOOK_PAUSE = Duration.ofMillis(2);
    private static final int LOOKS_BETWEEN_READS = 25;

    private Path file = Path.of("");
    private volatile List<BrokerFault> misdeeds = List.of();
    private List<String> known = List.of();
    private int looks;

    @Override
    public void init(Map<String, String> properties) {
        if (!properties.containsKey("orders")) {
            throw new IllegalArgumentException("property orders is missing");
        }
        file = Path.of(properties.get("orders"));
    }

    @Override
    public void registered(ActiveMQServer server) {
        if (file.toString().isEmpty()) {
            return;
        }
        var threads = Threads.timer("misdeeds");
        var scene = new BrokerFaultContext(server, new InjectedFaultLog(file));
        BackgroundTasks.every(threads, LOOK_PAUSE, () -> poll(server, scene, threads));
    }

    private void poll(ActiveMQServer server, BrokerFaultContext scene, ScheduledExecutorService threads) {
        try {
            if (server.getState() == ActiveMQServer.SERVER_STATE.STOPPED && looks > 0) {
                threads.shutdown();
                return;
            }
            if (!server.isActive()) {
                return;
            }
            if (looks++ % LOOKS_BETWEEN_READS == 0) {
                readInstructions(scene);
            }
            for (var misdeed : misdeeds) {
                misdeed.poll();
            }
        } catch (Throwable e) {
            LOG.error("A misdeed failed", e);
        }
    }

    private void readInstructions(BrokerFaultContext scene) throws IOException {
        var orders = Files.exists(file) ? Files.readAllLines(file) : List.<String>of();
        if (orders.equals(known)) {
            return;
        }
        var made = new ArrayList<BrokerFault>();
        for (var order : orders) {
            made.add(FaultInstruction.parse(order).createFault(scene));
        }
        known = orders;
        misdeeds = List.copyOf(made);
        LOG.info("Orders: {}", orders);
    }

    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
        for (var misdeed : misdeeds) {
            misdeed.routing(message, context.getTransaction());
        }
    }

    @Override
    public void afterSend(
            ServerSession session,
            Transaction tx,
            Message message,
            boolean direct,
            boolean noAutoCreateQueue,
            RoutingStatus result) {
        for (var misdeed : misdeeds) {
            misdeed.sent(message, tx);
        }
    }

    @Override
    public void messageAcknowledged(Transaction tx, MessageReference ref, AckReason reason, ServerConsumer consumer) {
        if (reason == AckReason.NORMAL) {
            for (var misdeed : misdeeds) {
                misdeed.acknowledged(ref, tx);
            }
        }
    }
}
