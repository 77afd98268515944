/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.state.MemoryState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DamageCheckHandlerTest {
    @Test
    void forwardsLeaderChangeToDelegate() {
        var heard = new ArrayList<String>();
        var sound = new DamageCheckHandler(
                new RecordingLeadershipHandler() {
                    @Override
                    public void leaderChanged() {
                        heard.add("changed");
                    }
                },
                new MemoryState());

        sound.leaderChanged();

        assertThat(heard).isEqualTo(List.of("changed"));
    }
}
