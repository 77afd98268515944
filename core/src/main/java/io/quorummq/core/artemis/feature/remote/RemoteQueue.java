/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.QueueConfiguration;

/** What the owner of a queue reports about it. */
record RemoteQueue(QueueConfiguration configuration, int consumers, long messages) {
    static Optional<RemoteQueue> parse(List<String> values) {
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of(new RemoteQueue(
                        QueueConfiguration.fromJSON(values.get(0)),
                        Integer.parseInt(values.get(1)),
                        Long.parseLong(values.get(2))));
    }

    List<String> values() {
        return List.of(configuration.toJSON(), Integer.toString(consumers), Long.toString(messages));
    }
}
