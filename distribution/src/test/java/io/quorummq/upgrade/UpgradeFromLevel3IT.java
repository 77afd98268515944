/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

/** Tests a rolling upgrade from release 0.2.0. */
final class UpgradeFromLevel3IT extends RollingUpgradeContract {
    UpgradeFromLevel3IT() {
        super(ReleaseFixtures.V0_2_0);
    }
}
