/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * Generates the names of the clients of the fault-injection test.
 *
 * @param run an ID that distinguishes this load from all earlier ones
 */
record LoadClientNames(String run) {
    /**
     * Returns a client name. It is short because every message contains it, and it does not include the separator
     * before the sequence number.
     */
    String client(LoadProtocol protocol, String queue, String role, int number) {
        return protocol.label() + "." + queue.substring(LoadQueues.PREFIX.length()) + "." + role + number + "." + run;
    }

    /** Returns whether a producer with the given name, from any run, sends to the queue that is rewound. */
    boolean isOfOrdered(String producer) {
        return producer.contains("." + LoadQueues.ORDERED.substring(LoadQueues.PREFIX.length()) + ".s");
    }
}
