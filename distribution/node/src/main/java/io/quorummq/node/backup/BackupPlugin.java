/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.core.artemis.PluginSettings;
import java.util.Map;

/** The broker plugin through which {@link BackupSettings} are configured in {@code broker.xml}. */
public final class BackupPlugin extends PluginSettings {
    @Override
    public boolean marksOwnFile() {
        return false;
    }

    @Override
    protected Map<String, String> defaults() {
        return Map.of(
                "directory",
                "${quorummq.backup.directory:}",
                "interval-seconds",
                "${quorummq.backup.interval.seconds:86400}",
                "start-time",
                "${quorummq.backup.start.time:}",
                "keep",
                "${quorummq.backup.keep:7}",
                "archive-seconds",
                "${quorummq.backup.archive.seconds:0}");
    }
}
