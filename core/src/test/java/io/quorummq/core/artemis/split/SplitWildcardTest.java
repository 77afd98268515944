/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which splits would cut off an operator's subscription to a pattern that begins with a wildcard. */
final class SplitWildcardTest {
    private static final TenantName ACME = new TenantName("acme");

    @ParameterizedTest
    @CsvSource({"*.orders.#, true, true", "'#', true, true", "*.stock.#, false, true", "orders.#, false, false"})
    void splitIsRejectedIfThePatternMatchesItsNames(
            String pattern, boolean cutsRange, boolean cutsTenant, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core("operator")) {
            TestRanges.store(engine.broker().tenants().orElseThrow(), new Tenant(ACME, Map.of(), 1, 0));
            var session = connection.createSession();
            session.createDurableConsumer(session.createTopic(pattern), "audit").close();
            var check = engine.engine().splitCheck();

            var ofRange = check.crossingRoute(ACME, NameRange.ofPrefix("orders.us"));

            assertThat(ofRange.filter(text -> text.contains("operator.audit")).isPresent())
                    .isEqualTo(cutsRange);
            assertThat(check.leadingWildcard(ACME).isPresent()).isEqualTo(cutsTenant);
        }
    }
}
