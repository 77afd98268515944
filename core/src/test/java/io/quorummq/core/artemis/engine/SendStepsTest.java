/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SendStepsTest {
    @Test
    void stepsAreListedInEveryPhaseThatTheyImplement(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            var steps = (SendSteps)
                    engine.engine().server().getBrokerMessagePlugins().get(0);
            var all = Stream.of(SendSteps.Phase.values())
                    .flatMap(phase -> Stream.of(steps.stepsOf(phase)))
                    .toList();

            for (var phase : SendSteps.Phase.values()) {
                var name = phase.name().replace("_", "");
                assertThat(all)
                        .as(phase.name())
                        .filteredOn(step -> Stream.of(step.getClass().getDeclaredMethods())
                                .anyMatch(method -> method.getName().equalsIgnoreCase(name)))
                        .isNotEmpty()
                        .isSubsetOf(steps.stepsOf(phase));
            }
        }
    }
}
