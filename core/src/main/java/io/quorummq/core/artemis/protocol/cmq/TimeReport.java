/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.feature.delay.DelayEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.delay.DelayMeter;
import io.quorummq.core.queue.Horizon;
import io.quorummq.core.queue.TimeFigures;
import io.quorummq.core.queue.TimeFigures.Delivered;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Collects an engine's statistics on delayed messages and leases. */
final class TimeReport {
    private final EngineContext context;

    TimeReport(EngineContext context) {
        this.context = context;
    }

    TimeFigures now() {
        var delays = context.part(DelayEngine.class);
        var meter = delays.meter();
        var totals = context.totals();
        var now = context.clock().instant();
        return new TimeFigures(
                now,
                Horizon.sort(now, totals.delayed(), delays.count(), delays::countBetween),
                next(delays).stream().mapToObj(Instant::ofEpochMilli).findFirst(),
                delivered(meter),
                meter.moves(),
                delays.hasCounted(),
                new TimeFigures.Leases(totals.leased(), totals.leasedBytes(), totals.leasesExpired()));
    }

    private static List<Delivered> delivered(DelayMeter meter) {
        var classes = DelayMeter.classes();
        return IntStream.rangeClosed(0, classes.size())
                .mapToObj(i -> new Delivered(
                        i < classes.size() ? Optional.of(classes.get(i)) : Optional.empty(), meter.delivered(i)))
                .toList();
    }

    private OptionalLong next(DelayEngine delays) {
        var inMemory = context.queues().all().stream().flatMapToLong(queue -> queue.table().nextDelayed().stream());
        return LongStream.concat(inMemory, delays.firstDue().stream()).min();
    }

    /** Returns when the queue's next delayed message is due, whether it is held in the queue or in a bucket. */
    static Optional<Instant> next(GateQueue queue) {
        return queue.hidden().nextDelayed().stream()
                .mapToObj(Instant::ofEpochMilli)
                .findFirst();
    }
}
