/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SplitSideTest {
    /** An outbox on both shards would forward each of its messages twice. */
    @ParameterizedTest
    @CsvSource({"acme,", "acme, or", "default,", "default, qu"})
    void onlyTheSourceShardKeepsAnOutbox(String name, @Nullable String prefix) {
        var tenant = new TenantName(name);
        var range = Optional.ofNullable(prefix).map(NameRange::ofPrefix);
        var outbox = new OutboxName(tenant, 7, "orders").queue().toString();

        assertThat(new SplitSide(tenant, range, false).keptAddresses(Set.of(tenant)))
                .accepts(outbox);
        assertThat(new SplitSide(tenant, range, true).keptAddresses(Set.of(tenant)))
                .rejects(outbox);
    }
}
