/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * A durable queue that ListQueue omits by default, such as a subscription, a last-value queue or a queue with an
 * extended name.
 *
 * @param address the address to which its messages are sent, such as the topic of a subscription
 * @param messages the number of messages in any state; approximate while messages change state
 */
public record NonCmqQueue(String name, String address, long messages) {}
