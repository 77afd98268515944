/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests the progress output of the demo. */
final class DemoStepRunnerTest {
    private final StringWriter seen = new StringWriter();

    @Test
    void slowStepPrintsWhatItIsWaitingFor() throws Exception {
        var steps = new DemoStepRunner(new PrintWriter(seen), System::nanoTime, Duration.ofMillis(5));
        var asked = new CountDownLatch(3);

        steps.step(
                "three nodes start",
                () -> {
                    asked.countDown();
                    return "n1 starts, " + asked.getCount() + " to go";
                },
                () -> {
                    asked.await();
                    return true;
                });

        assertThat(seen.toString().lines())
                .hasSizeGreaterThanOrEqualTo(3)
                .anyMatch(line -> line.endsWith("n1 starts, 2 to go"))
                .last()
                .asString()
                .contains("ok")
                .endsWith("three nodes start");
    }
}
