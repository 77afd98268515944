/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.time.Duration;

/**
 * The limits of a CMQ client.
 *
 * @param maxConnections the maximum number of open connections; further calls wait for a connection
 * @param maxWaitingCalls the maximum number of calls that wait for a connection; further calls fail immediately
 * @param timeout the response timeout, in addition to the polling time of a long poll
 * @param threads the number of threads that perform network I/O and complete the calls
 */
public record CmqClientSettings(int maxConnections, int maxWaitingCalls, Duration timeout, int threads) {
    /** Settings for commands that make one call at a time. */
    public static final CmqClientSettings DEFAULT = new CmqClientSettings(16, 1024, Duration.ofSeconds(15), 4);

    /** Rejects limits under which no call could be made. */
    public CmqClientSettings {
        atLeast("maxConnections", maxConnections, 1);
        atLeast("maxWaitingCalls", maxWaitingCalls, 1);
        atLeast("timeout in milliseconds", timeout.toMillis(), 1);
        atLeast("threads", threads, 3);
    }

    /** Returns a copy of these settings with a different maximum number of connections. */
    public CmqClientSettings withMaxConnections(int connections) {
        return new CmqClientSettings(connections, maxWaitingCalls, timeout, threads);
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + "=" + value + ", allowed: " + least + " or more");
        }
    }
}
