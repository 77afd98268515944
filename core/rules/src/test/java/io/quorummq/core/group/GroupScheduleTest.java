/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the choice of the next message. A message is represented by its ID, which is also its position. */
final class GroupScheduleTest {
    private final GroupSchedule<Long> schedule = new GroupSchedule<>();

    @Test
    void priorityOrdersGroupsButNotTheMessagesOfAGroup() {
        schedule.add(1L, 1, 1, 0, "a");
        schedule.add(2L, 2, 2, 9, "a");
        schedule.add(3L, 3, 3, 5, "b");
        schedule.add(4L, 4, 4, 4, null);

        assertThat(takeReady()).containsExactly(3L, 4L, 1L);
        assertThat(schedule.finish(1)).isTrue();
        assertThat(takeReady()).containsExactly(2L);
    }

    @Test
    void groupWaitsForAllOfItsMessagesInFlight() {
        schedule.addInFlight(1L, 1, "a");
        schedule.addInFlight(2L, 2, "a");
        add(3, "a");

        add(1, "a");
        assertThat(takeReady()).isEmpty();
        schedule.finish(2);

        assertThat(takeReady()).containsExactly(1L);
    }

    @Test
    void messageThatIsFinishedBeforeItIsTakenDoesNotBlockItsGroup() {
        add(1, "a");
        add(2, "a");

        schedule.finish(1);

        assertThat(takeReady()).containsExactly(1L, 2L);
    }

    @Test
    void selectiveCursorSeesEachReadyMessageOnceEvenIfItBecomesReadyLate() {
        add(1, "a");
        add(2, "a");
        takeReady();
        add(3, "b");
        add(4, "c");
        var selective = schedule.readyMessages();
        assertThat(List.of(selective.next(), selective.next())).containsExactly(3L, 4L);

        schedule.finish(1);

        assertThat(selective.next()).isEqualTo(2L);
        selective.repeat();
        assertThat(selective.next()).isEqualTo(2L);
        assertThat(selective.hasNext()).isFalse();
    }

    @Test
    @Timeout(60) // A search past the held-back messages for each delivery would take 10^10 steps.
    void heldBackMessagesDoNotSlowDownOtherGroupsAndFinishedGroupsLeaveNoState() {
        var count = 100_000;
        for (var id = 0; id < count; id++) {
            add(id, "blocked");
        }
        takeReady();

        var delivered = 0;
        for (var id = count; id < 2 * count; id++) {
            add(id, "group-" + id);
            delivered += takeReady().size();
            schedule.finish(id);
        }

        assertThat(delivered).isEqualTo(count);
        assertThat(schedule.heldBackCount()).isEqualTo(count - 1);
        assertThat(schedule.groupCount()).isOne();
    }

    private void add(long id, String group) {
        schedule.add(id, id, id, 4, group);
    }

    private List<Long> takeReady() {
        var taken = new ArrayList<Long>();
        try (var cursor = schedule.readyMessages()) {
            while (cursor.next() != null) {
                taken.add(cursor.take());
            }
        }
        return taken;
    }
}
