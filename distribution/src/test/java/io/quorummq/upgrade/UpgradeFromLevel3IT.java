/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests a rolling upgrade from release 0.2.0. */
@LongGroup.Upgrade
final class UpgradeFromLevel3IT extends RollingUpgradeContract {
    UpgradeFromLevel3IT() {
        super(ReleaseFixtures.V0_2_0);
    }
}
