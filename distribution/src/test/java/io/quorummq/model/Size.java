/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.Set;
import java.util.random.RandomGenerator;

/** The thresholds and limits of a node with a heap of 512 MB, near which bodies are chosen. */
enum Size {
    EMPTY(0, 0),
    SMALL(100, 90),
    QUEUE_LIMIT(65_536, 1),
    LARGE_MESSAGE_THRESHOLD(102_400, 400),
    LARGE(200_000, 0),
    JOURNAL_BUFFER(501_760, 800),
    BATCH_LIMIT(1 << 20, 800),
    JOURNAL_FILE(10 << 20, 1000),
    FORWARDING_LIMIT(16 << 20, 1500);

    private final int bytes;
    private final int deviation;

    Size(int bytes, int deviation) {
        this.bytes = bytes;
        this.deviation = deviation;
    }

    int choose(RandomGenerator random) {
        return bytes + random.nextInt(-deviation, deviation + 1);
    }

    /** Returns whether bodies of this size exceed what HTTP can return. */
    boolean isHuge() {
        return compareTo(JOURNAL_FILE) >= 0;
    }

    /** Returns whether a message of the scenario may be too large to pass between shards. */
    static boolean mayExceedForwardingLimit(Scenario scenario) {
        return mayExceedForwardingLimit(scenario, scenario.size().bytes + scenario.size().deviation);
    }

    /** Returns whether a body may be too large to pass between shards. Three protocols store text with two bytes per character. */
    static boolean mayExceedForwardingLimit(Scenario scenario, int bodyBytes) {
        var isDoubled = !scenario.has(Scenario.Flag.BINARY)
                && Set.of(Protocol.CORE, Protocol.OPENWIRE, Protocol.STOMP).contains(scenario.sender());
        return bodyBytes * (isDoubled ? 2 : 1) > FORWARDING_LIMIT.bytes - 8192;
    }

    /** Returns whether the body and its fields may be too large for a {@code maxMsgSize} of 64 KB. */
    static boolean mayExceedQueueLimit(int bodyBytes, Protocol sender) {
        return bodyBytes > QUEUE_LIMIT.bytes - (sender.isHttp() ? 200 : 0);
    }

    static boolean exceedsQueueLimit(int bodyBytes) {
        return bodyBytes > QUEUE_LIMIT.bytes;
    }
}
