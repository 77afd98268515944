/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.List;

/**
 * The steps of a few clients. Their ids and topics contain the scenario's name, so that many scenarios can share a broker.
 *
 * @param phases the steps before, between and after the broker's interruptions
 */
record Scenario(String name, List<List<Step>> phases) {
    /** The client that receives every will, which tells when the broker has published it. */
    static String observer(String name) {
        return name + "-observer";
    }

    /** The client that may subscribe to {@code #}, and then also receives the messages of other scenarios. */
    static String listener(String name) {
        return name + "-listener";
    }

    static String topic(String name, String levels) {
        return "t/" + name + "/" + levels;
    }
}
