/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.RandomNodes;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/** The context in which a fault runs: a healthy cluster under load, and the components that monitor it. */
public interface FaultContext {
    /** The additional time within which the cluster must recover after a {@linkplain #reportLongOutage long outage}. */
    Duration RECOVERY_MAX = Duration.ofMinutes(5);

    /** Returns the cluster, which is healthy when a fault begins. */
    LocalCluster cluster();

    /** Returns the shard that this injection targets. "The leader" and "a follower" are those of this shard. */
    int shard();

    /** Waits until the targeted shard has a leader. */
    default LocalNode awaitLeader(Duration max) throws InterruptedException {
        return cluster().awaitLeader(shard(), max);
    }

    /** Returns the nodes that have a replica of the targeted shard, except the given one. */
    default List<LocalNode> replicasExcept(LocalNode excluded) throws InterruptedException {
        return cluster().placement().replicasOf(shard()).stream()
                .filter(node -> node != excluded)
                .toList();
    }

    /** Returns the credential of a tenant that is entirely on the given shard. On shard 0, it is the default tenant. */
    Credential loginOn(int shard);

    /** Returns the tenant that is spread over several shards, if the run has one. */
    Optional<SpreadTarget> spreadTenant();

    /** Creates a tenant on the targeted shard and starts the whole load in it. The final checks include it. */
    Credential startTenant() throws Exception;

    /**
     * Records on which shard the tenant of the last {@link #startTenant} has ended up. Tenants that were started before it stop sending, so that the load does not grow with every added shard.
     */
    void tenantSettled(int shard) throws InterruptedException;

    /** Returns the shards on which a tenant is sending, in ascending order. */
    List<Integer> loadedShards();

    /** Returns the generator for all of a fault's random choices, so that a seed reproduces them. */
    RandomGenerator random();

    /**
     * Notifies the checker and the outage tracker that a disruption begins. Must be called immediately before each
     * disruption.
     */
    void markDisruption();

    /**
     * Like {@link #markDisruption}, for a stop after which every send must be either confirmed or not stored. That is not
     * required while another fault is active.
     *
     * @param changesLeader tells for a shard whether the stop gives it a new leader
     */
    default void markPlannedStop(IntPredicate changesLeader) throws InterruptedException {
        markDisruption();
    }

    /**
     * Waits until every protocol has had sends acknowledged since the last {@link #markDisruption}, and fails after one minute.
     */
    default void awaitService() throws InterruptedException {
        awaitService(Duration.ofMinutes(1));
    }

    /**
     * Waits until every protocol has had sends acknowledged since the last {@link #markDisruption}, and fails after the given
     * time.
     */
    void awaitService(Duration max) throws InterruptedException;

    /** Returns a source of random nodes for clients that fail over. */
    default RandomNodes randomNodes() {
        return new RandomNodes(cluster().access(), random().nextLong());
    }

    /** Returns the names of the queues that the load uses. */
    List<String> queues();

    /** Returns the number of sends acknowledged so far on the targeted shard, across all protocols. */
    long acknowledged();

    /** Returns how often a JMS client found its connection closed instead of failed over to the new leader. */
    long closedConnections();

    /** Describes the client and the error that {@link #closedConnections} counted last, for each tenant. */
    List<String> lastClosedConnections();

    /** Returns the longest time that a client has waited for an acknowledgment since the last {@link #markDisruption}. */
    Duration longestWait();

    /**
     * Limits the send rate of each tenant to the given messages per second, until {@link #sendAsUsual} is called.
     */
    void sendAtMost(double perSecond);

    /** See {@link #sendAtMost}. */
    void sendAsUsual();

    /** Waits for the given time while the load continues. */
    void pause(Duration time) throws InterruptedException;

    /** Stops all consumers from receiving. */
    void pauseConsumers();

    /** Records that a node was short of disk space, so it may have deleted the messages that were retained for a rewind. */
    void excuseRetainedMessages();

    /** Lets the consumers receive again. */
    void resumeConsumers();

    /**
     * Starts additional clients, which prefer the given node and run until they are closed. They retry each send with
     * the same duplicate detection ID until they receive a response.
     */
    TemporaryClients repeatSends(LocalNode through) throws Exception;

    /**
     * Starts additional clients, which prefer the given node and run until they are closed. They use two-phase commits
     * and retry until they know the outcome of each transaction branch.
     */
    TemporaryClients commitInTwoPhases(LocalNode through) throws Exception;

    /** Prints a detail about this injection, such as the affected node. */
    void note(String text);

    /**
     * Reports that the cluster exceeded a limit on time or on the number of elections. Unless it allows long outages,
     * the run has failed. It continues, because it is still useful to know whether messages are lost.
     */
    void reportLimitViolation(String limit);

    /**
     * Reports an outage or slowdown beyond its limit.
     *
     * @throws FaultFailure unless the run allows long outages
     */
    void reportLongOutage(String outage);

    /**
     * Waits for the end of an outage. One that exceeds the limit is {@linkplain #reportLongOutage reported}, and fails
     * any run if it then lasts for another {@link #RECOVERY_MAX}.
     */
    default <E extends Exception> void awaitRecovery(Duration limit, Recovery<E> recovery) throws E {
        var outage = recovery.await(limit);
        if (outage.isPresent()) {
            reportLongOutage(outage.get());
            if (recovery.await(RECOVERY_MAX).isPresent()) {
                throw new FaultFailure(
                        "no recovery within another %d s: %s".formatted(RECOVERY_MAX.toSeconds(), outage.get()));
            }
        }
    }

    /** Returns a random duration between the given bounds, inclusive. */
    default Duration randomDuration(Duration min, Duration max) {
        return Duration.ofMillis(random().nextLong(min.toMillis(), Math.max(min.toMillis(), max.toMillis()) + 1));
    }

    /**
     * Waits until every node is running and ready, every shard has a leader, and the placement of replicas has settled.
     * Fails if the cluster does not recover unaided within a timeout that allows for a busy machine.
     */
    default void awaitHealthy() throws InterruptedException {
        cluster().placement().awaitSettledIfPartial();
        cluster().awaitHealthy(Duration.ofMinutes(4));
    }

    /** The end of an outage, for which a fault waits. */
    interface Recovery<E extends Exception> {
        /** Waits up to the given time, and describes the outage if it has not ended. */
        Optional<String> await(Duration max) throws E;
    }
}
