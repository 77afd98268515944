/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

/** A plugin that decides whether the broker accepts a message. */
public interface MessagePolicy extends BrokerPlugin {
    /**
     * Accepts a message by returning. It is called once for each message that a client sends with any protocol, after
     * the permission check and before the message is routed, on the shard that receives the send. It is not called for
     * what the broker does with the message afterward, such as forwarding, copying, dead-lettering or moving it.
     *
     * <p>An accepted message may still not be stored, for example because its transaction is rolled back. A send that
     * the client retries is checked again.
     *
     * <p>Many threads of the broker call this method at the same time, so it must be thread-safe and must not block.
     *
     * @param message valid only during the call
     * @throws MessageRejectedException to reject the message with a reason for the client
     * @throws Exception any other exception also rejects the message, but is counted and logged instead of being shown
     *     to the client
     */
    void check(IncomingMessage message) throws Exception;
}
