/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Provides the file-backed states of a test's nodes, by node number. */
public final class StoreStates {
    private final Path directory;
    private final Map<Integer, StoreState> states = new ConcurrentHashMap<>();

    public StoreStates(Path directory) {
        this.directory = directory;
    }

    public StoreState of(int node) {
        return states.computeIfAbsent(node, this::open);
    }

    public Path files(int node) {
        return directory.resolve("files-" + node);
    }

    private StoreState open(int node) {
        try {
            return new StoreState("0", new LocalDisk(files(node)), StoreSettings.DEFAULT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
