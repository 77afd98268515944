/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.memory.MemoryBudget;
import java.time.Duration;

/**
 * The limits of a gateway. They use the engine's shares of the memory budget: a held connection becomes a connection of
 * the engine, and a node that relays has no engine.
 *
 * @param heldMax the number of client connections that have not yet reached an engine
 * @param bufferedBytesMax the total size of the relayed data that waits for slow receivers
 * @param readPauseMax the longest pause between two reads from a relayed client that is streaming
 */
record GatewayLimits(int heldMax, long bufferedBytesMax, Duration readPauseMax) {
    static final Duration HOLD_TIME_MAX = Duration.ofSeconds(30);

    /** The time after which a connection without a login counts as anonymous, unless its protocol lets it be idle. */
    static final Duration LOGIN_TIME_MAX = Duration.ofSeconds(10);

    /** The time after which an idle connection counts as anonymous if it sends no heartbeat. */
    static final Duration IDLE_SILENCE_MAX = Duration.ofSeconds(60);

    /** The time in which a connection to the relay port must prove that it comes from a member. */
    static final Duration RELAY_HANDSHAKE_TIME_MAX = Duration.ofSeconds(10);

    /** The number of concurrent handshakes with the relay port of one node. */
    static final int RELAY_HANDSHAKES_MAX = 32;

    /** How many connections without a login are routed each second, so that a flood of them delays no other client. */
    static final int OVERDUE_LOGINS_PER_SECOND = 20;

    /** The most that is read from a socket at once. */
    static final int READ_BYTES_MAX = 32 << 10;

    private static final int HELD_MAX = 10_000;

    /** The memory of a held connection with its TLS state and its first bytes. */
    private static final int HELD_BYTES = 32 << 10;

    static GatewayLimits of(MemoryBudget budget, Duration readPauseMax) {
        return new GatewayLimits(
                (int) Math.min(HELD_MAX, budget.count(MemoryBudget.Share.CONNECTIONS, HELD_BYTES)),
                budget.bytes(MemoryBudget.Share.UNSENT_DATA),
                readPauseMax);
    }

    /** Returns the number of connections that send heartbeats but have not logged in, besides those that are held. */
    int idleMax() {
        return Math.max(1, heldMax / 2);
    }

    /** Returns the number of connections to the relay port that have not yet proved membership. */
    int unauthenticatedRelaysMax() {
        return Math.max(1, heldMax / 2);
    }
}
