/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parameters that keep a leader of version 0.5.0, which knows no native defaults, from applying CMQ's. */
final class NativeRequestsTest {
    @Test
    void newQueueSpellsOutEveryLimitThatWasNotGiven() {
        var parameters = new HashMap<>(Map.of("maxMsgSize", "2048", "msgRetentionSeconds", ""));

        NativeRequests.mark("CreateQueue", parameters);

        assertThat(parameters)
                .containsEntry("maxMsgSize", "2048")
                .containsEntry("msgRetentionSeconds", "none")
                .containsEntry("maxMsgHeapNum", "none");
    }

    @Test
    void changeKeepsTheLimitsThatItDoesNotName() {
        var parameters = new HashMap<String, String>();

        NativeRequests.mark("SetQueueAttributes", parameters);

        assertThat(parameters).containsOnlyKeys(NativeRequests.MARK);
    }
}
