/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The queues or the topic to which the benchmark's CMQ producers send messages. */
interface CmqBenchDestination {
    /** Creates the resources that a round needs. */
    void create();

    /** Sends one request. The future completes when the server has confirmed it. */
    CompletableFuture<?> send(int producer, List<String> bodies, Duration delay);

    /** Describes what happens to unconsumed messages, as a phrase that follows the message count in the report. */
    String describeUnconsumed();

    /** Deletes the resources that {@link #create} created, unless they are meant to be kept. */
    void delete();
}
