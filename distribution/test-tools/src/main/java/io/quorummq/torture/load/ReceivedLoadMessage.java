/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.torture.history.ChecksummedBody;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A message as received by a client of the fault-injection test.
 *
 * @param name the message's name, or null if its body is corrupt
 * @param id the broker's message ID, or an empty string if the protocol does not provide it
 * @param handle the receipt handle, or an empty string if the protocol has none
 */
record ReceivedLoadMessage(@Nullable String name, String body, String id, String handle) {
    static ReceivedLoadMessage of(String body) {
        return new ReceivedLoadMessage(ChecksummedBody.name(body).orElse(null), body, "", "");
    }

    static ReceivedLoadMessage of(ReceivedMessage message) {
        return new ReceivedLoadMessage(
                ChecksummedBody.name(message.body()).orElse(null),
                message.body(),
                message.msgId(),
                message.receiptHandle());
    }

    /** Returns a copy with a transformed name, or this message if it has no name. */
    ReceivedLoadMessage as(UnaryOperator<String> other) {
        return name == null ? this : new ReceivedLoadMessage(other.apply(name), body, id, handle);
    }

    /** Returns the names of the messages that have one. */
    static List<String> names(List<ReceivedLoadMessage> received) {
        var names = new ArrayList<String>(received.size());
        for (var one : received) {
            var name = one.name();
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }
}
