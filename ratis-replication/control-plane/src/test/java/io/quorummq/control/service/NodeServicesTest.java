/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.control.leadership.TransferHandler;
import io.quorummq.control.shard.Shards;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order in which services start and close. */
final class NodeServicesTest {
    private final List<String> events = new ArrayList<>();

    @Test
    void servicesStartInOrderUntilOneFailsAndAllCloseInReverse() {
        var services = servicesOf(service("first"), service("broken"), service("last"));

        assertThatThrownBy(services::start).hasMessage("start broken");
        services.close();

        assertThat(events).containsExactly("start first", "start broken", "close last", "close broken", "close first");
    }

    @Test
    void commandHasOnlyOneHandler() {
        assertThat(servicesOf(new TransferHandler(null, null)).handlerOf("transfer"))
                .isPresent();
        assertThatThrownBy(() -> servicesOf(new TransferHandler(null, null), new TransferHandler(null, null)))
                .hasMessage("command transfer has two handlers");
    }

    @Test
    void periodicTasksHaveDifferentNames() {
        var saving = new NodeService() {
            @Override
            public List<PeriodicTask> periodicTasks() {
                return List.of(new PeriodicTask("save", () -> {}));
            }
        };

        assertThatThrownBy(() -> servicesOf(saving, saving)).hasMessage("two periodic tasks have the name 'save'");
    }

    private static NodeServices servicesOf(NodeService... services) {
        return new NodeServices(List.of(services), new Shards(), new SimpleMeterRegistry());
    }

    private NodeService service(String name) {
        return new NodeService() {
            @Override
            public void start() {
                happen("start " + name);
            }

            @Override
            public void close() {
                happen("close " + name);
            }
        };
    }

    private void happen(String event) {
        events.add(event);
        if (event.endsWith("broken")) {
            throw new IllegalStateException(event);
        }
    }
}
