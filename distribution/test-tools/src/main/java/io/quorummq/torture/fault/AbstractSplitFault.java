/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Optional;
import java.util.Set;

/** A fault that interrupts a split at one of its steps. Subclasses choose what is split off, and check the result. */
abstract class AbstractSplitFault implements Fault {
    final SplitMoment moment;
    final InterruptedSplit splits;

    AbstractSplitFault(SplitMoment moment) {
        this.moment = moment;
        this.splits = new InterruptedSplit(moment);
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public boolean acceptsCompanion() {
        return false;
    }

    @Override
    public boolean addsShard() {
        return true;
    }

    @Override
    public Optional<String> summary() {
        return Optional.of(splits.summary());
    }
}
