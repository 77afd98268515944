/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

/**
 * Starts and stops the components that run only on the leader. The methods are called sequentially on one thread: first
 * {@link #becomeLeader}, then one of the two methods that end the leadership, and never twice for the same term.
 */
public interface LeadershipHandler {
    /**
     * Starts serving, with all writes going through the leadership's log. Called when this node is the leader and has
     * applied all entries of earlier terms.
     *
     * @throws Exception if the node cannot serve; everything that was started must have been closed again, and this
     *     node will step down
     */
    void becomeLeader(Leadership leadership) throws Exception;

    /**
     * Stops serving and finishes pending writes. Called when this node is about to step down but can still write. The
     * log is fenced when this method returns or throws.
     */
    void prepareToStepDown(Leadership leadership) throws Exception;

    /**
     * Stops serving immediately. Called when leadership has been lost and the log is fenced, so nothing can be written
     * any more.
     */
    void loseLeadership(Leadership leadership) throws Exception;

    /**
     * Called on an arbitrary thread when another node becomes the leader or no leader is known. Implementations should
     * only record the change.
     */
    default void leaderChanged() {}
}
