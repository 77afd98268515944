/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs random SQS actions against a node and against moto. The program lists the accepted differences. */
@Timeout(240)
@LongGroup.Clients
final class SqsComparisonIT {
    private static final Path PYTHON = Path.of("/opt/sqs-clients/bin/python");
    private static final Path PROGRAM = Path.of("src", "test", "clients", "sqs", "compare_with_moto.py");
    private static final int STEPS = 500;

    private static SingleNodeCluster node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = SingleNodeCluster.in(directory).start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void respondsLikeMotoExceptForKnownDifferences(@TempDir Path scratch) throws Exception {
        if (!Files.isExecutable(PYTHON)) {
            MissingPrerequisite.skipTest(PYTHON + " with boto3 and moto is not installed");
        }
        var program = new ProcessBuilder(
                PYTHON.toString(),
                PROGRAM.toString(),
                "http://" + node.at(Port.CMQ),
                Long.toString(TestSeed.get()),
                Integer.toString(STEPS));
        program.environment().put("QUORUMMQ_SECRET_ID", node.credential().secretId());
        program.environment().put("QUORUMMQ_SECRET_KEY", node.credential().secretKey());

        var outcome = DistributionLauncher.run(program, scratch, Duration.ofMinutes(3));

        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        assertThat(outcome.out()).contains(STEPS + " steps");
    }
}
