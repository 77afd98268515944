/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import java.time.Duration;
import java.util.List;

/**
 * Settings that apply to the requests of all CMQ protocols.
 *
 * @param advertisedAddresses the endpoints that QueryQueueRoute returns, each as host:port; if empty, the Host
 *     header of each request is used
 * @param maxLongPolls the maximum number of waiting receives; further ones are rejected
 * @param maxWaitingRequests the maximum number of requests that wait for a leader; further ones are rejected
 * @param maxBodyMemoryBytes the memory for all request bodies, of which those that wait for one shard get a share
 * @param leaderWait how long a request waits for a leader; a receive waits for its polling time instead
 */
public record RequestSettings(
        List<String> advertisedAddresses,
        int maxLongPolls,
        int maxWaitingRequests,
        long maxBodyMemoryBytes,
        Duration leaderWait) {
    /** Makes a defensive copy of the list. */
    public RequestSettings {
        advertisedAddresses = List.copyOf(advertisedAddresses);
    }
}
