/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * A durable queue that CMQ callers cannot see: a subscription, a last-value queue, or a queue whose name CMQ does not
 * allow.
 *
 * @param address the address to which its messages are sent, such as the topic of a subscription
 * @param messages the number of messages in any state; approximate while messages change state
 */
public record NonCmqQueue(String name, String address, long messages) {}
