/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests a rolling upgrade from release 0.4.0. */
@LongGroup.Upgrade
final class UpgradeFromLevel5IT extends RollingUpgradeContract {
    UpgradeFromLevel5IT() {
        super(ReleaseFixtures.V0_4_0);
    }
}
