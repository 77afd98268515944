/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.selector.FilterCorrector;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.impl.LastValueQueue;
import org.jspecify.annotations.Nullable;

/** Extends Artemis' last-value queue with the operator's pause and with selectors that run in linear time. */
final class EngineLastValueQueue extends LastValueQueue implements PausableQueue {
    private final boolean isPausedAfterRestore;
    private volatile boolean isPausedByOperator;

    EngineLastValueQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            QueueFactory factory,
            boolean isPausedAfterRestore) {
        super(
                configuration,
                filter,
                pages == null ? null : pages.getPagingStore(),
                pages,
                server.getScheduledPool(),
                server.getPostOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
        this.isPausedAfterRestore = isPausedAfterRestore;
    }

    @Override
    public void addConsumer(Consumer consumer) throws Exception {
        FilterCorrector.applyTo(consumer.getFilter());
        super.addConsumer(consumer);
    }

    @Override
    public void setFilter(@Nullable Filter filter) {
        FilterCorrector.applyTo(filter);
        super.setFilter(filter);
    }

    @Override
    public void setPausedByOperator(boolean isPaused) {
        isPausedByOperator = isPaused;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean isPaused() {
        return isPausedByOperator || isPausedAfterRestore || super.isPaused();
    }

    @Override
    public boolean isAutoDelete() {
        return !isPausedByOperator && !isPausedAfterRestore && super.isAutoDelete();
    }

    /** Does nothing; see {@link GateQueue#deleteQueue()}. */
    @Override
    public void deleteQueue() {}
}
