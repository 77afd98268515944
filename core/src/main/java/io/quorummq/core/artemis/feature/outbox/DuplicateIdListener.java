/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Is told the duplicate IDs of the messages that a client's transaction puts into outboxes, on the thread of the send. */
public interface DuplicateIdListener {
    void onSend(ServerSession session, Transaction tx, SimpleString address, byte[] id);
}
