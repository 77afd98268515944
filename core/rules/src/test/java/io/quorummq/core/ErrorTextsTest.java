/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the texts that release 0.4.0 sends. */
final class ErrorTextsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNAVAILABLE        | INTERNAL_ERROR   | there is no leader at the moment, nothing was done
            UNAVAILABLE        | SEND_FAILED      | the memory alarm is raised: 9 MB of the 10 MB heap are in use
            UNAVAILABLE        | INTERNAL_ERROR   | New queues and addresses are rejected because the memory alarm is raised: 9 MB
            UNAVAILABLE        | INTERNAL_ERROR   | all shards of the tenant are unavailable
            LEADER_LOST        | INTERNAL_ERROR   | the leader was lost, it is unknown whether this was done
            DISK_FULL          | SEND_FAILED      | free disk=1 bytes, allowed: more than 1 GB
            REJECTED_BY_PLUGIN | PARAMETERS_ERROR | rejected by plugin p: at most 2 items; this one has 3
            MOVE_NOT_FOUND     | PARAMETERS_ERROR | moveId=7, allowed: a move id listed by DescribeMoves
            TENANT_NOT_FOUND   | PARAMETERS_ERROR | tenant=a, allowed: a tenant that 'quorummq tenant list' shows
            TENANT_EXISTS      | PARAMETERS_ERROR | tenant=a, allowed: a different name, because this tenant already exists
            TENANT_IN_USE      | PARAMETERS_ERROR | tenant=a, allowed: an empty tenant; this one has 1 queues
            OTHER              | NO_PERMISSION    | moveId=7
            OTHER              | INTERNAL_ERROR   | it is unknown whether tenant a was deleted
            """)
    void explanationOfAnOlderNodeHasAKind(ErrorKind kind, CmqError error, String explanation) {
        var text = error.explained(explanation).details().text();

        assertThat(ErrorTexts.parse(error.code(), error.moduleCode(), text).kind())
                .isEqualTo(kind);
    }

    @Test
    void olderNodeAsksForSpreading() {
        assertThat(ErrorTexts.kindOfRejection(
                        "tenant a does not allow splits of its names; run 'quorummq tenant set a spread=1' first"))
                .isEqualTo(ErrorKind.TENANT_NOT_SPREAD);
    }
}
