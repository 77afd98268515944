/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests a rolling upgrade from the newest release, in a cluster whose security settings define custom roles. */
@LongGroup.Upgrade
final class UpgradeWithSecuritySettingsIT extends RollingUpgradeContract {
    UpgradeWithSecuritySettingsIT() {
        super(new UsersAndWebhooks(true));
    }
}
