/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/** A control case that injects no fault, so any loss or delay is a bug in normal operation. */
final class NoOpFault implements Fault {
    private final Duration length;

    NoOpFault(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "none";
    }

    @Override
    public String description() {
        return "no fault, for " + length.toSeconds() + " s";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        context.pause(length);
        context.awaitService();
    }
}
