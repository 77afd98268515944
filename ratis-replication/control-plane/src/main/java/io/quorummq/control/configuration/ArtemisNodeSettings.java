/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.artemis.configuration.AppliedSettings;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.LiveSettingsCheck;
import java.util.ArrayList;
import java.util.List;

/** Validates revisions against this node's {@code broker.xml}, and applies them to its embedded brokers. */
public record ArtemisNodeSettings(String self, AppliedConfiguration applied, LeaderInitializer initializer)
        implements NodeSettings {
    @Override
    public String initialXml() {
        return applied.ownDocument().liveSettings().text();
    }

    @Override
    public ConfigReport check(ConfigDiffRequest request) {
        var text = request.settings();
        var faults = LiveSettingsCheck.faults(applied.own(), text);
        var warnings = new ArrayList<String>();
        LiveSettingsCheck.overrideWarning(applied.own()).ifPresent(warnings::add);
        // The other nodes are not compared with the file, because their names and ports differ from it.
        if (faults.isEmpty() && self.equals(request.node())) {
            var submitted = BrokerDocument.parse(text);
            var present = submitted.restartSections().keySet();
            var changed = applied.ownDocument().restartSectionsChangedIn(submitted).stream()
                    .filter(present::contains)
                    .toList();
            if (!changed.isEmpty()) {
                warnings.add("the changes to " + String.join(", ", changed) + " are not applied: make them in"
                        + " broker.xml on every node, and restart the nodes one at a time");
            }
        }
        return new ConfigReport(applied.revisions().number(), List.of(), faults, List.of(), warnings);
    }

    @Override
    public ConfigReport preview(String xml, LeaderContext leader) throws Exception {
        var reloader = leader.broker().reloader();
        var preview = reloader.preview(applied.own().forReload(new AppliedSettings(reloader.revision() + 1, xml)));
        return new ConfigReport(reloader.revision(), List.of(), preview.faults(), preview.risks(), preview.warnings());
    }

    @Override
    public void reload(ConfigRevision revision, LeaderContext leader) throws Exception {
        leader.broker().reloader().reload(applied.forReload(revision));
        initializer.refreshFingerprint(leader.files());
    }

    @Override
    public ConfigReport deployed(LeaderContext leader) {
        var reloader = leader.broker().reloader();
        return new ConfigReport(reloader.revision(), List.of(), reloader.failures(), List.of(), List.of());
    }

    @Override
    public void refresh() {
        applied.refresh();
    }
}
