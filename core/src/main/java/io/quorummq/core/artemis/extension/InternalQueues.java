/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.Arrays;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * The kinds of internal queues that the broker creates for its own features, such as delayed messages and HTTP push,
 * named {@code quorummq.<part>.<id>}. Each has an address with the same name, except for those bound to a topic.
 * Clients cannot send to or receive from them, and they are not listed.
 */
public enum InternalQueues {
    DELAY("delay", "delayed messages"),
    PUSH("push", "messages that are pushed to the endpoint of a subscription"),
    OUTBOX("outbox", "messages that are forwarded to another shard");

    /** The prefix of the names that the broker reserves for its own queues and bindings. */
    public static final String PREFIX = "quorummq.";

    private final String prefix;
    private final String content;

    InternalQueues(String part, String content) {
        this.prefix = PREFIX + part + ".";
        this.content = content;
    }

    /** Returns the kind of internal queue with this name, or empty for a client's queue. */
    public static Optional<InternalQueues> of(SimpleString name) {
        return name.toString().startsWith(PREFIX)
                ? Arrays.stream(values()).filter(queues -> queues.include(name)).findFirst()
                : Optional.empty();
    }

    /** Returns whether the named queue is of this kind. */
    public boolean include(SimpleString name) {
        return name.toString().startsWith(prefix);
    }

    /** Returns the name of the queue with the given id. */
    public SimpleString name(String id) {
        return SimpleString.of(prefix + id);
    }

    /** Returns the id of the named queue, if it is of this kind. */
    public Optional<String> id(SimpleString name) {
        return include(name) ? Optional.of(name.toString().substring(prefix.length())) : Optional.empty();
    }

    /** Returns a short description of what queues of this kind hold. */
    public String content() {
        return content;
    }

    /** Returns the wildcard pattern that matches the addresses of all queues of this kind. */
    public String match() {
        return prefix + "#";
    }
}
