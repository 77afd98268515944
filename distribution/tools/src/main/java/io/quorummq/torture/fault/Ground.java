/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** What a fault strikes: a whole cluster under load, and whoever watches it. */
public interface Ground {
    /** The cluster, which is whole when a fault begins. */
    LocalCluster cluster();

    /** Whatever a fault draws by lot it draws here, so that a seed repeats it. */
    RandomGenerator random();

    /** To be called right before something is broken, so that the judge and the watch for silences know; as often as it is. */
    void broken();

    /** Returns when every protocol has had sends acknowledged since the last {@link #broken}; fails after a minute. */
    default void awaitService() throws InterruptedException {
        awaitService(Duration.ofMinutes(1));
    }

    /** Returns when every protocol has had sends acknowledged since the last {@link #broken}; fails after this time. */
    void awaitService(Duration max) throws InterruptedException;

    /** The names of the queues that the load uses. */
    List<String> queues();

    /** How many sends have been acknowledged so far, over all protocols. */
    long acknowledged();

    /** How often a JMS client found its connection closed, instead of going over to the next leader with it. */
    long closedConnections();

    /** The longest that a client has waited for an acknowledgement since the last {@link #broken}. */
    Duration longestWait();

    /** Until {@link #sendAsUsual} clients send no more than so many messages a second, all together. */
    void sendAtMost(double perSecond);

    /** See {@link #sendAtMost}. */
    void sendAsUsual();

    /** Lets the load go on for a while. */
    void pause(Duration time) throws InterruptedException;

    /** From now on nobody receives anything. */
    void pauseConsumers();

    /** They receive again. */
    void resumeConsumers();

    /** More clients, until they are closed: they repeat each send under its duplicate id until it is answered. */
    Guests repeatSends() throws Exception;

    /** More clients, until they are closed: they commit in two phases, and ask again until they know how a branch has ended. */
    Guests commitInTwoPhases() throws Exception;

    /** Tells the user something about this strike, such as which node it met. */
    void note(String text);

    /** The cluster has missed a limit of time or of elections. The run has failed, but goes on: whether anything is lost is still worth knowing. */
    void missed(String limit);

    /** A time drawn by lot, both ends included. */
    default Duration draw(Duration min, Duration max) {
        return Duration.ofMillis(random().nextLong(min.toMillis(), Math.max(min.toMillis(), max.toMillis()) + 1));
    }

    /**
     * Waits until every node runs and serves and one leads; fails if that does not come about by itself, on a machine that may have
     * much else to do.
     */
    default void awaitWhole() throws InterruptedException {
        cluster().awaitWhole(Duration.ofMinutes(4));
    }
}
