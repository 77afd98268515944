/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FaultCatalogTest {
    private final FaultCatalog faults = FaultCatalog.upTo(Duration.ofSeconds(8)).complete(Duration.ofSeconds(8));

    @Test
    void faultNamesAreUniqueAndLowercaseWithHyphens() {
        List<String> names = faults.all().stream().map(Fault::name).toList();

        assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[a-z]+(-[a-z]+)*"));
    }

    @Test
    void everyFaultIsFoundByName() {
        assertThat(faults.all())
                .allSatisfy(fault -> assertThat(faults.named(fault.name())).containsSame(fault));
        assertThat(faults.named("plague")).isEmpty();
    }

    @Test
    void everyFaultHasOneLineDescription() {
        assertThat(faults.all())
                .extracting(Fault::description)
                .allSatisfy(about -> assertThat(about).isNotBlank().doesNotContain("\n"));
    }
}
