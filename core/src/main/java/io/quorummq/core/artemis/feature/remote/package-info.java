/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Lets a connection consume, create and delete the queues of other shards. The real consumer runs on the shard that owns
 * the queue, in a session with the client's identity. The connection's shard has a proxy, which passes on the client's
 * credit and the outcome of each message. A transaction that needs several shards commits in two phases, which the
 * connection's shard coordinates. Decision 50 has the protocol.
 */
@NullMarked
package io.quorummq.core.artemis.feature.remote;

import org.jspecify.annotations.NullMarked;
