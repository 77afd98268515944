/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests a rolling upgrade from release 0.1.0. */
@LongGroup.Upgrade
final class UpgradeFromLevel1IT extends RollingUpgradeContract {
    UpgradeFromLevel1IT() {
        super(ReleaseFixtures.V0_1_0);
    }
}
