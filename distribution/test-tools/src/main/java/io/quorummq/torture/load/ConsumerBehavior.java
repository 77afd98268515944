/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.List;

/**
 * Determines what a consumer of the fault-injection test does with some of the messages that
 * it receives, instead of deleting them immediately.
 */
interface ConsumerBehavior {
    /** Deletes every message. */
    ConsumerBehavior NONE = (consumer, received) -> received;

    /** Handles the messages that the consumer has just received, and returns those that it should delete now. */
    List<ReceivedLoadMessage> selectForDeletion(String consumer, List<ReceivedLoadMessage> received) throws Exception;
}
