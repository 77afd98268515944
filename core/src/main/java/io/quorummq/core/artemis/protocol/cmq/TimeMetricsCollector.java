/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.delay.DelayMeter;
import io.quorummq.core.queue.DelayHorizon;
import io.quorummq.core.queue.TimingStatistics;
import io.quorummq.core.queue.TimingStatistics.LatenessCount;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Collects an engine's statistics on delayed messages and leases (the visibility timeouts of received messages). */
record TimeMetricsCollector(EngineContext context) {

    TimingStatistics now() {
        var delays = context.part(DelayEngine.class);
        var meter = delays.meter();
        var totals = context.totals();
        var now = context.clock().instant();
        return new TimingStatistics(
                now,
                DelayHorizon.classify(now, totals.delayed(), delays.count(), delays::countBetween),
                next(delays).stream().mapToObj(Instant::ofEpochMilli).findFirst(),
                delivered(meter),
                meter.moves(),
                delays.hasCounted(),
                new TimingStatistics.LeaseStatistics(totals.leased(), totals.leasedBytes(), totals.leasesExpired()));
    }

    private static List<LatenessCount> delivered(DelayMeter meter) {
        var classes = DelayMeter.classes();
        return IntStream.rangeClosed(0, classes.size())
                .mapToObj(i -> new LatenessCount(
                        i < classes.size() ? Optional.of(classes.get(i)) : Optional.empty(), meter.delivered(i)))
                .toList();
    }

    private OptionalLong next(DelayEngine delays) {
        var inMemory = context.queues().loaded().stream().flatMapToLong(queue -> queue.table().nextDelayed().stream());
        return LongStream.concat(inMemory, delays.firstDue().stream()).min();
    }

    /** Returns when the queue's next delayed message is due, whether it is held in the queue or in a bucket. */
    static Optional<Instant> next(GateQueue queue) {
        return queue.hidden().nextDelayed().stream()
                .mapToObj(Instant::ofEpochMilli)
                .findFirst();
    }
}
