/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.Main;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.ActionRegistry;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that each command and attribute changes only what it is meant to, regardless of how the queue was created and
 * of the state of its messages.
 */
final class EveryActionOnEveryQueueTest {
    private static final List<String> STEPS = Stream.concat(
                    ActionMatrix.ACTIONS.stream(), Stream.of(ActionMatrix.OF_THE_NODE))
            .flatMap(action -> action.steps().stream())
            .map(MatrixAction.Step::words)
            .toList();

    @TempDir
    private Path directory = Path.of("");

    @Test
    @Tag("slow")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void actionsHaveNoUnintendedEffectsInASample() throws Exception {
        assertThat(new MatrixRunner(ActionMatrix.sample()).runIn(directory)).isEmpty();
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @LongGroup.Clients
    void actionsHaveNoUnintendedEffects() throws Exception {
        assertThat(new MatrixRunner(ActionMatrix.cells()).runIn(directory)).isEmpty();
    }

    @Test
    void everyCommandIsCoveredOrExplicitlyExcluded() {
        assertThat(commands(Main.commandLine(), ""))
                .allSatisfy(command -> assertThat(
                                STEPS.stream().anyMatch(step -> (step + " ").startsWith(command + " "))
                                        || ActionMatrix.OTHER_COMMANDS.containsKey(command))
                        .as(command)
                        .isTrue());
    }

    /** Returns the full names of all commands that have no subcommands. */
    private static List<String> commands(CommandLine line, String words) {
        return line.getSubcommands().entrySet().stream()
                .flatMap(sub -> sub.getValue().getSubcommands().isEmpty()
                        ? Stream.of(words + sub.getKey())
                        : commands(sub.getValue(), words + sub.getKey() + " ").stream())
                .toList();
    }

    @Test
    void everyAttributeIsCovered() {
        assertThat(QueueAttribute.values())
                .allSatisfy(attribute -> assertThat(STEPS)
                        .anyMatch(step -> step.startsWith("queue set QUEUE " + attribute.parameter() + "=")));
    }

    @Test
    void everyCmqActionIsCovered() {
        var actions = new ActionRegistry(List.of());

        // The actions of API 3.0 are the same actions under other names.
        assertThat(actions.names())
                .filteredOn(name -> !name.contains(":"))
                .allSatisfy(name -> assertThat(STEPS).anyMatch(step -> (step + " ").startsWith(name + " ")));
    }
}
