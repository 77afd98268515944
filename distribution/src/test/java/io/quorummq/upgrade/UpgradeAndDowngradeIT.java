/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests the same upgrade as {@link UpgradeIT}, with downgrades to the newest release. */
@LongGroup.Upgrade
final class UpgradeAndDowngradeIT extends RollingUpgradeContract {
    UpgradeAndDowngradeIT() {
        super(new UsersAndWebhooks(false));
    }
}
