/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.List;

/** Determines what a consumer does with some of the messages that it receives, instead of deleting them immediately. */
interface Habit {
    /** Deletes every message. */
    Habit NONE = (consumer, received) -> received;

    /** Handles the messages that the consumer has just received, and returns those that it should delete now. */
    List<Received> wanted(String consumer, List<Received> received) throws Exception;
}
