/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.file.DurableFile;

/**
 * Records that a node's credentials come from a backup or a standby. Without security settings, an earlier release gives
 * full access to users with roles, but the settings of a restored cluster may only have been left behind.
 */
public record RestoredUsers(InstanceDirectory home) {
    public void mark() {
        file().write("The users of this node were restored, so they have only what their roles grant.\n");
    }

    void clear() {
        file().delete();
    }

    public boolean isMarked() {
        return file().read().isPresent();
    }

    private DurableFile file() {
        return new DurableFile(home.data().resolve("restored-users"));
    }
}
