/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

/** A plugin that observes messages and queues, and cannot affect clients. */
public interface BrokerEventListener extends BrokerPlugin {
    /**
     * Handles a change that is already committed. All calls of one instance come from one thread of its own, so the
     * method may block.
     *
     * <p>An event is delivered at most once. It is dropped, and counted, if 10,000 events are already waiting. Events
     * are also lost when a leader fails. Events that different clients cause at nearly the same time can arrive in either order.
     *
     * @throws Exception is counted and logged; the next event is delivered as usual
     */
    void onEvent(BrokerEvent event) throws Exception;
}
