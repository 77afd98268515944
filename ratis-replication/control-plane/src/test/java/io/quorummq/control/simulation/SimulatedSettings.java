/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.configuration.NodeSettings;
import io.quorummq.control.configuration.ReplicatedRevision;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import java.util.List;

/** Accepts every configuration, and records it in the {@link SimulatedEngine}. */
record SimulatedSettings(ReplicatedRevision revisions) implements NodeSettings {
    private static final ConfigReport NO_FAULTS = ConfigReport.ofFaults(List.of());

    /** Returns a document that differs from those with other numbers. */
    static String xml(int number) {
        return "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'><addresses><address name='a"
                + number + "'/></addresses></core></configuration>";
    }

    @Override
    public String initialXml() {
        return xml(0);
    }

    @Override
    public ConfigReport check(ConfigDiffRequest request) {
        return NO_FAULTS;
    }

    @Override
    public ConfigReport preview(String xml, LeaderContext leader) {
        return NO_FAULTS;
    }

    @Override
    public void reload(ConfigRevision revision, LeaderContext leader) {
        SimulatedEngine.of(leader).reload(revision);
    }

    @Override
    public ConfigReport deployed(LeaderContext leader) {
        return new ConfigReport(SimulatedEngine.of(leader).revision(), List.of(), List.of(), List.of(), List.of());
    }

    @Override
    public void refresh() {
        revisions.saveCopy();
    }
}
