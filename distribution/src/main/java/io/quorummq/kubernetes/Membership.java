/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The nodes as the running cluster sees them. A method throws {@link IOException} if the cluster rejects the request. */
interface Membership {
    /** Returns the ids of all nodes, including those that are joining. Throws unless every shard has a leader. */
    List<String> nodes() throws IOException, InterruptedException;

    /** Returns the id of the leader of each shard. Throws unless every shard has one. */
    List<String> leaders() throws IOException, InterruptedException;

    /** Throws unless every shard keeps an up-to-date majority without the node. */
    void requireCanStop(String node) throws IOException, InterruptedException;

    /** Moves the node's replicas and leaderships to other nodes, and waits until that is done. */
    void drain(String node) throws IOException, InterruptedException;

    void remove(String node) throws IOException, InterruptedException;

    /** Assigns the given nodes to their zones, by node id. */
    void assignZones(Map<String, String> zones) throws IOException, InterruptedException;
}
