/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/**
 * A queue or topic of a scenario.
 *
 * @param name its name within the tenant, which begins with the letter of its zone
 * @param prefix the text that precedes the name in its address
 */
record Destination(String prefix, String name, boolean isTopic) {
    static final String ANYCAST_PREFIX = "to-queue.";
    static final String MULTICAST_PREFIX = "to-topic.";

    String address() {
        return prefix + name;
    }

    char zone() {
        return name.charAt(0);
    }

    /** Returns the queue for the messages that cannot be stored here or forwarded from here. */
    Destination deadLetters() {
        return new Destination(prefix, name + ".DLQ", false);
    }

    Destination withAcceptorPrefix() {
        return new Destination((isTopic ? MULTICAST_PREFIX : ANYCAST_PREFIX) + prefix, name, isTopic);
    }

    Destination withQueue(Destination queue) {
        return new Destination(prefix, name + "::" + queue.address(), isTopic);
    }

    String path() {
        return (isTopic ? "/topics/" : "/queues/") + name;
    }
}
