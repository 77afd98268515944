/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;

/** The attributes of a queue that are numbers: CMQ's name, CMQ's range, and their place in {@link QueueAttributes}. */
public enum Attribute {
    MAX_MESSAGES("maxMsgHeapNum", 1_000_000, 1_000_000_000) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.maxMessages();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withMaxMessages(value);
        }
    },
    POLLING_WAIT("pollingWaitSeconds", 0, 30) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.pollingWait().toSeconds();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withPollingWait(Duration.ofSeconds(value));
        }
    },
    VISIBILITY_TIMEOUT("visibilityTimeout", 1, 43_200) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.visibilityTimeout().toSeconds();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withVisibilityTimeout(Duration.ofSeconds(value));
        }
    },
    /** Its upper end is the smaller of CMQ's and the configured {@code Limits.messageBytes}. */
    MAX_MESSAGE_BYTES("maxMsgSize", 1024, 1_048_576) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.maxMessageBytes();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withMaxMessageBytes((int) value);
        }
    },
    RETENTION("msgRetentionSeconds", 30, 1_296_000) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.retention().toSeconds();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withRetention(Duration.ofSeconds(value));
        }
    },
    /** Bounded above by the queue's retention, with a refusal of its own. */
    REWIND("rewindSeconds", 0, Integer.MAX_VALUE) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.rewind().toSeconds();
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withRewind(Duration.ofSeconds(value));
        }
    },
    /** 1 is on. */
    TRACE("trace", 0, 1) {
        @Override
        public long of(QueueAttributes queue) {
            return queue.trace() ? 1 : 0;
        }

        @Override
        QueueAttributes applyTo(QueueAttributes queue, long value) {
            return queue.withTrace(value == 1);
        }
    },
    MAX_REQUESTS("maxQps", 1, 1_000_000_000, QueueAttributes.NO_LIMIT),
    MAX_BYTES("maxBps", 1, 2_000_000_000, QueueAttributes.NO_LIMIT),
    /** 1: it takes half messages. */
    TRANSACTION("transaction", 0, 1, 0),
    FIRST_QUERY_INTERVAL("firstQueryInterval", 1, 86_400, 5),
    MAX_QUERY_COUNT("maxQueryCount", 1, 1000, 15);

    private static final long ALWAYS_SET = -1;

    private final String parameter;
    private final long min;
    private final long max;
    private final long usual;

    Attribute(String parameter, long min, long max) {
        this(parameter, min, max, ALWAYS_SET);
    }

    Attribute(String parameter, long min, long max, long usual) {
        this.usual = usual;
        this.parameter = parameter;
        this.min = min;
        this.max = max;
    }

    /** CMQ's name of the attribute, in requests and answers alike. */
    public String parameter() {
        return parameter;
    }

    /** The smallest value that CMQ allows. */
    public long min() {
        return min;
    }

    /** The greatest value that CMQ allows. */
    public long max() {
        return max;
    }

    /** The value of this attribute, in CMQ's unit. */
    public long of(QueueAttributes queue) {
        var set = queue.optional().get(this);
        return set == null ? usual : set;
    }

    /** Whether it is stored and answered only where somebody has set it. */
    public boolean isOptional() {
        return usual != ALWAYS_SET;
    }

    /** Whether it is a limit, which binds nobody until somebody sets it. */
    public boolean isLimit() {
        return unset() == QueueAttributes.NO_LIMIT;
    }

    /** Whether the queue obeys it: a limit that nobody set binds nobody. */
    public boolean binds(QueueAttributes queue) {
        return of(queue) != QueueAttributes.NO_LIMIT;
    }

    /** Its value where nobody set one. */
    long unset() {
        return of(QueueAttributes.UNSET);
    }

    QueueAttributes applyTo(QueueAttributes queue, long value) {
        return queue.withOptional(this, value);
    }
}
