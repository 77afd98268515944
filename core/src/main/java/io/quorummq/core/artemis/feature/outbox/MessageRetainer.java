/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.EnginePart;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** The part of the engine that keeps MQTT's retained messages and knows its topics. */
public interface MessageRetainer extends EnginePart {
    /** Retains a message that an MQTT client has published on another shard, if it has the retain flag. */
    void retain(Message published, Transaction tx) throws Exception;

    /** Returns the address of the topic if the {@code ::} in an MQTT client's destination is only text. */
    Optional<SimpleString> literalTopic(SimpleString address);
}
