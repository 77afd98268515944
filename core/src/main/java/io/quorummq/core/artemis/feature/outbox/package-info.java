/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Forwards messages between the shards of a spread tenant. A message for a name of another shard is stored in a local
 * queue, its outbox, and then delivered to the owner of the name exactly once and in order.
 *
 * <p>An outbox has one batch in flight. Each batch has a sequence number, which the outbox replaces with a higher one in
 * the transaction that acknowledges the batch. The owner stores that number and the ids of the messages together with
 * the messages. It responds to a repeated number with the stored ids, so the outbox learns what was delivered even if it
 * sent different messages after a failover.
 */
@NullMarked
package io.quorummq.core.artemis.feature.outbox;

import org.jspecify.annotations.NullMarked;
