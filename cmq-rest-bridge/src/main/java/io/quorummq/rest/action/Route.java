/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import java.util.Optional;
import java.util.function.Function;

/** Says which shards execute a request of a tenant that is spread over several shards. */
public sealed interface Route {
    /** Returns the name whose shard the request is sent to, or an empty result for the tenant's home shard. */
    default Optional<String> firstStop() {
        return Optional.empty();
    }

    /** Returns the route of a request that concerns the tenant itself, or that lacks its name and will be rejected. */
    static Route home() {
        return new Home();
    }

    /** Returns the route to the regular queue that {@code queueName} names. */
    static Route toQueue(RequestParams params) {
        return toQueue(params, "queueName");
    }

    /** Returns the route to a regular queue, or to a temporary queue, which is on the shard of its connection. */
    static Route toQueue(RequestParams params, String parameter) {
        return toQueue(params.text(parameter), name -> new NamedQueue(name, false));
    }

    /** Works like {@link #toQueue(RequestParams)} for sending and receiving, which keep to an alias once they have used it. */
    static Route toQueueOrAlias(RequestParams params) {
        return toQueue(params.text("queueName"), name -> new NamedQueue(name, true));
    }

    /** Returns the route to the shard that would create the queue. */
    static Route toNewQueue(RequestParams params) {
        return toQueue(params.text("queueName"), Owner::new);
    }

    private static Route toQueue(Optional<String> queue, Function<String, Route> regular) {
        return queue.map(name -> NameRules.isGenerated(name) ? new QueueHolder(name) : regular.apply(name))
                .orElse(home());
    }

    /** Returns the route to the queue of any kind that {@code queueName} names. */
    static Route toAnyQueue(RequestParams params) {
        return params.text("queueName").<Route>map(QueueHolder::new).orElse(home());
    }

    /** Returns the route to the topic that {@link RequestParams#topicName} reads. */
    static Route toTopic(RequestParams params) {
        return toOwner(params.text("topicName").or(() -> params.text("TopicName")));
    }

    static Route toOwner(Optional<String> name) {
        return name.<Route>map(Owner::new).orElse(home());
    }

    /** Executes the request on the tenant's home shard. */
    record Home() implements Route {}

    /** Executes the request on the shard whose ranges contain the name. Every other shard rejects it as misrouted. */
    record Owner(String name) implements Route {
        @Override
        public Optional<String> firstStop() {
            return Optional.of(name);
        }
    }

    /** Executes the request on the shard that has an object, or on the first shard if no shard has it. */
    sealed interface Holder extends Route {
        /** Returns whether the shard of the given view has the object. */
        boolean isIn(CmqQueueService queues);
    }

    /**
     * Searches for a queue, beginning with the owner of its name. The name does not always tell the shard, because a
     * subscription is on the shard of its topic and a temporary queue on that of its connection.
     */
    record QueueHolder(String name) implements Holder {
        @Override
        public Optional<String> firstStop() {
            return Optional.of(name);
        }

        @Override
        public boolean isIn(CmqQueueService queues) {
            return queues.management().destinationOf(name).isPresent();
        }
    }

    /** Works like {@link QueueHolder} for a regular queue, which is on the shard of its address. */
    record NamedQueue(String name, boolean acceptsAlias) implements Holder {
        @Override
        public Optional<String> firstStop() {
            return Optional.of(name);
        }

        @Override
        public boolean isIn(CmqQueueService queues) {
            return !QueueName.isValid(name)
                    || (acceptsAlias && queues.isAlias(name))
                    || new QueueHolder(name).isIn(queues);
        }
    }

    /** Searches for a move, which runs on the shard of its source queue. */
    record MoveHolder(String id) implements Holder {
        @Override
        public boolean isIn(CmqQueueService queues) {
            return queues.management().hasMove(id);
        }
    }

    /** Searches for a client connection, which is on the shard of its login. */
    record ConnectionHolder(String id) implements Holder {
        @Override
        public boolean isIn(CmqQueueService queues) {
            return queues.management().hasConnection(id);
        }
    }

    /** Executes the request on every shard of the tenant. The home shard merges the replies, if it is available. */
    record Merged(ReplyMerger merger) implements Route {}
}
