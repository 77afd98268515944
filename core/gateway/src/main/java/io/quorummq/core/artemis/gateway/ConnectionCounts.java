/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

/**
 * The number of client connections that a gateway currently has in each state.
 *
 * @param local the clients that connected to this node and are served by its engine
 * @param relayedIn the clients that connected to another node and are served by this node's engine
 * @param relayedOut the clients that this node relays to the leader
 * @param held the clients that have not yet reached an engine
 */
public record ConnectionCounts(int local, int relayedIn, int relayedOut, int held) {}
