/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.core.credential.Credential;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One side of the comparison. */
interface Broker {
    /** Returns where the next connection goes. */
    InetSocketAddress endpoint();

    Credential login();

    AddressSetting setting();

    /** Returns how long the broker must be silent after these steps before a packet counts as missing. */
    Duration patience(List<Object> steps);

    /** Returns when the broker serves clients again. */
    void interrupt(Interruption kind) throws Exception;

    /** Returns the number of messages in each queue of a subscription, as far as the broker tells. */
    Map<String, Long> stored() throws Exception;

    /** An event that ends all connections. */
    enum Interruption {
        RESTART,
        CRASH,
        LEADER_TRANSFER,
        LEADER_CRASH
    }
}
