/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** A control case that injects no fault, so any loss or delay is a bug in normal operation. */
final class Quiet implements Fault {
    private final Duration length;

    Quiet(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "none";
    }

    @Override
    public String about() {
        return "no fault, for " + length.toSeconds() + " s";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        ground.pause(length);
        ground.awaitService();
    }
}
