/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

final class ConversionSizeLimitTest {
    /** Otherwise adding a shard would leave stored messages that no client can receive. */
    @Test
    void limitsDoNotDependOnTheNumberOfShards() {
        var ofOneShard = new ConversionSizeLimit(new MemoryBudget(512L << 20).dividedBy(8));

        assertThat(ofOneShard.fillsResponse(4 << 20)).isFalse();
        assertThat(ofOneShard.fillsResponse((4 << 20) + 1)).isTrue();
        assertThat(ofOneShard.convertedBytesMax()).isEqualTo(64 << 20);
    }
}
