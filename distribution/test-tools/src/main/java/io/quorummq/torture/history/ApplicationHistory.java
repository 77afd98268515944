/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import io.quorummq.torture.history.ApplicationReport.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records and checks what applications notice of a failover: the outcome of each send, repeated deliveries, silent
 * consumers and pauses. The applications never repeat a send themselves. Thread-safe.
 */
public final class ApplicationHistory {
    /**
     * A send that has waited this long when its connection ends may have met a client's timeout, or the default deadline
     * of a stopping node. Its outcome is then unknown, as in a crash. That deadline is 3 s, and a node may still read a
     * send just after it has begun.
     */
    static final Duration RESPONSE_MAX = Duration.ofMillis(2_800);

    /** Just below the Artemis client's call timeout, after which it drops its connection, even one that is new by then. */
    static final Duration CALL_MAX = Duration.ofSeconds(9);

    private final LongSupplier nanoTime;
    private final List<Send> sends = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final Map<ConsumerId, BitSet> received = new HashMap<>();
    private final ApplicationReport report = new ApplicationReport();
    private Period period = new Period(ApplicationReport.NO_FAULT);
    private int heartbeats;

    public ApplicationHistory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Ends the current period, and begins one for a disruption by the named fault. */
    public synchronized void beginDisruption(String fault) {
        if (!period.fault.equals(ApplicationReport.NO_FAULT)) {
            period.pauses.forEach((library, pause) -> report.paused(period.fault, library, Duration.ofNanos(pause)));
        }
        period = new Period(fault);
    }

    /** Records that nothing but a planned stop has happened in the current period, which is about to end. */
    public synchronized void wentAsPlanned() {
        period.isPlanned = true;
    }

    public void endFault() {
        beginDisruption(ApplicationReport.NO_FAULT);
    }

    /** Returns the recorder for a new producer, which has one send in progress at a time. */
    public synchronized Sender sender(ClientLibrary library, boolean isTransacted) {
        var sender = new Sender(library, isTransacted);
        senders.add(sender);
        return sender;
    }

    /** Records that a REST consumer has received the message of a send, under the ID that the broker gave this copy. */
    public synchronized void stored(int number, String messageId, boolean isFlagged) {
        var send = sends.get(number);
        if (send.messageId == null) {
            send.messageId = messageId;
        } else if (send.messageId.equals(messageId)) {
            repeated(ClientLibrary.REST, isFlagged, "message " + messageId);
        } else {
            send.isStoredTwice = true;
        }
    }

    /** Returns the number for a heartbeat, which is a message that is stored once for each consumer of an application. */
    public synchronized int nextHeartbeat() {
        return heartbeats++;
    }

    public synchronized void received(ClientLibrary library, ConsumerKind kind, int heartbeat, boolean isFlagged) {
        var seen = seenBy(library, kind);
        if (seen.get(heartbeat) && kind != ConsumerKind.TEMPORARY_QUEUE) {
            repeated(library, isFlagged, "heartbeat " + heartbeat + " of the " + kind);
        }
        seen.set(heartbeat);
    }

    private void repeated(ClientLibrary library, boolean isFlagged, String message) {
        report.count(period.fault, library, Count.REPEATS);
        if (!isFlagged) {
            report.violation(period.fault, library, Count.UNFLAGGED_REPEATS, message);
        }
    }

    /** Returns the consumers that have received nothing newer than the given heartbeat. */
    public synchronized List<ConsumerKind> silentSince(ClientLibrary library, int heartbeat) {
        return Stream.of(ConsumerKind.values())
                .filter(kind -> seenBy(library, kind).nextSetBit(heartbeat) < 0)
                .toList();
    }

    /** Records a violation for each consumer that is {@linkplain #silentSince silent}. */
    public synchronized void requireReceivedSince(ClientLibrary library, int heartbeat) {
        silentSince(library, heartbeat)
                .forEach(kind -> report.violation(period.fault, library, Count.SILENT_CONSUMERS, "the " + kind));
    }

    private BitSet seenBy(ClientLibrary library, ConsumerKind kind) {
        return received.computeIfAbsent(new ConsumerId(library, kind), _ -> new BitSet());
    }

    /** Returns the libraries that have a producer without a confirmed send that began after the given time. */
    public synchronized List<ClientLibrary> notServedSince(long time) {
        return senders.stream()
                .filter(sender -> sender.servedAt - time <= 0)
                .map(sender -> sender.library)
                .distinct()
                .toList();
    }

    /** Records an exception of an operation, such as a receive. */
    public synchronized void threw(ClientLibrary library, String operation, Exception failure) {
        report.exception(library, operation, failure);
    }

    /** Describes each kind of exception so far. */
    public List<String> exceptions() {
        return report.exceptions();
    }

    /** Checks the sends. Must be called once, after all clients have stopped and all messages have been received. */
    public synchronized ApplicationReport check() {
        for (var number = 0; number < sends.size(); number++) {
            check(sends.get(number), number);
        }
        return report;
    }

    private void check(Send send, int number) {
        var library = send.sender.library;
        var isCertain = send.period.isPlanned && !send.isOverdue;
        report.count(send.period.fault, library, send.isConfirmed ? Count.CONFIRMED : Count.EXCEPTIONS);
        if (send.isConfirmed && send.messageId == null) {
            found(Count.LOST, send, number, true);
        }
        if (send.isStoredTwice) {
            found(Count.STORED_TWICE, send, number, isCertain || library == ClientLibrary.ADAPTER);
        }
        if (!send.isConfirmed && send.messageId != null) {
            found(Count.THREW_BUT_STORED, send, number, isCertain);
        }
    }

    private void found(Count count, Send send, int number, boolean isViolation) {
        if (isViolation) {
            report.violation(send.period.fault, send.sender.library, count, send.sender.operation + " " + number);
        } else {
            report.count(send.period.fault, send.sender.library, count);
        }
    }

    /** Records the sends of one producer. */
    public final class Sender {
        private final ClientLibrary library;
        private final String operation;
        private @Nullable Send pending;
        private @Nullable Period timedOutIn;
        private boolean hasLostConnection;
        private boolean isWaiting;
        private long waitingSince;
        private long beganAt;
        private long servedAt = nanoTime.getAsLong();

        private Sender(ClientLibrary library, boolean isTransacted) {
            this.library = library;
            this.operation = isTransacted ? "transaction" : "send";
        }

        /** Begins a send and returns its number. */
        public int begin() {
            synchronized (ApplicationHistory.this) {
                beganAt = nanoTime.getAsLong();
                waitingSince = isWaiting ? waitingSince : beganAt;
                isWaiting = true;
                hasLostConnection = false;
                pending = new Send(this, period);
                sends.add(pending);
                return sends.size() - 1;
            }
        }

        /** Records that the library has lost its connection. The time that it then needs to reconnect excuses nothing. */
        public void interrupted() {
            synchronized (ApplicationHistory.this) {
                if (pending != null && !hasLostConnection) {
                    hasLostConnection = true;
                    pending.isOverdue =
                            timedOutIn == period || nanoTime.getAsLong() - beganAt >= RESPONSE_MAX.toNanos();
                }
            }
        }

        public void confirmed() {
            synchronized (ApplicationHistory.this) {
                end().isConfirmed = true;
                servedAt = beganAt;
                isWaiting = false;
                period.pauses.merge(library, nanoTime.getAsLong() - waitingSince, Math::max);
            }
        }

        public void failed(Exception failure) {
            synchronized (ApplicationHistory.this) {
                interrupted();
                end();
                if (nanoTime.getAsLong() - beganAt >= CALL_MAX.toNanos()) {
                    timedOutIn = period;
                }
                threw(library, operation, failure);
            }
        }

        private Send end() {
            var send = Objects.requireNonNull(pending);
            pending = null;
            if (send.period != period) {
                // Either period may have decided its outcome.
                send.period = new Period(period.fault);
            }
            return send;
        }
    }

    private record ConsumerId(ClientLibrary library, ConsumerKind kind) {}

    /** The time from one disruption to the next, or to the end of its fault. */
    private static final class Period {
        final String fault;
        final Map<ClientLibrary, Long> pauses = new EnumMap<>(ClientLibrary.class);
        boolean isPlanned;

        Period(String fault) {
            this.fault = fault;
        }
    }

    private static final class Send {
        final Sender sender;
        Period period;

        @Nullable
        String messageId;

        boolean isConfirmed;
        boolean isOverdue;
        boolean isStoredTwice;

        Send(Sender sender, Period period) {
            this.sender = sender;
            this.period = period;
        }
    }
}
