/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/**
 * A queue or topic of a scenario.
 *
 * @param name its name within the tenant, which begins with the letter of its zone
 * @param prefix the text that precedes the name in its address
 */
record Destination(String prefix, String name, boolean isTopic) {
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

    String path() {
        return (isTopic ? "/topics/" : "/queues/") + name;
    }
}
