/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import java.util.List;
import java.util.stream.Collectors;

/** A CMQ request written as one line: the action, followed by its parameters as NAME=VALUE. */
public record RequestLine(String text) {
    public CmqReply sendWith(CmqClient cmq) {
        var words = List.of(text.split(" "));
        return cmq.call(
                        words.get(0),
                        words.stream()
                                .skip(1)
                                .map(word -> word.split("=", 2))
                                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])))
                .join();
    }
}
