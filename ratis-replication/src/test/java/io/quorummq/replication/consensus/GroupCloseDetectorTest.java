/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static io.quorummq.replication.consensus.GroupCloseDetector.NEWS_NANOS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GroupCloseDetectorTest {
    private final GroupCloseDetector end = new GroupCloseDetector();

    @Test
    void runningGroupContinuesRegardlessOfMembership() {
        assertThat(end.verdict(NEWS_NANOS_MAX * 2, false, false)).isEqualTo(GroupCloseDetector.CloseReason.GOING_ON);
    }

    @Test
    void memberNotifiedOfRemovalLeavesOnceRatisHasClosed() {
        end.closing(5);
        assertThat(end.verdict(6, true, true)).isEqualTo(GroupCloseDetector.CloseReason.GOING_ON);

        end.notAMember();

        assertThat(end.verdict(7, false, true)).isEqualTo(GroupCloseDetector.CloseReason.GOING_ON);
        assertThat(end.verdict(8, true, true)).isEqualTo(GroupCloseDetector.CloseReason.REMOVED);
    }

    @Test
    void nonMemberNeedsNoNotificationFromRatis() {
        end.closing(5);

        assertThat(end.verdict(6, true, false)).isEqualTo(GroupCloseDetector.CloseReason.NOT_ADMITTED);
    }

    @Test
    void formerMemberIsReportedAsRemoved() {
        assertThat(end.verdict(1, false, true)).isEqualTo(GroupCloseDetector.CloseReason.GOING_ON);
        end.closing(5);

        assertThat(end.verdict(6, true, false)).isEqualTo(GroupCloseDetector.CloseReason.REMOVED);
    }

    @Test
    void closeWithoutNotificationCountsAsFailure() {
        end.closing(5);

        assertThat(end.verdict(5 + NEWS_NANOS_MAX, true, true)).isEqualTo(GroupCloseDetector.CloseReason.GOING_ON);
        assertThat(end.verdict(6 + NEWS_NANOS_MAX, true, true)).isEqualTo(GroupCloseDetector.CloseReason.FAILED);
    }
}
