/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.message.QueueName;

/**
 * The facts about a queue that decide whether a dead-letter policy, a subscription or a move may deliver to it.
 *
 * @param name the queue's name in its exact case
 */
public record QueueInfo(QueueName name, String id, boolean hasDeadLetterPolicy) {}
