/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.testing.RemoteMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Provides the engine on which a {@link TestEngine} accepts its clients in {@link RemoteMode}. */
public final class RemoteFront {
    private RemoteFront() {}

    /** Starts the engine for an owner's clients, with its files below the owner's. */
    public static TestEngine of(TestEngine owner, Path home, Function<Path, TestEngine> factory) {
        try {
            var directory = Files.createDirectories(home.resolve("front"));
            var front = RemoteMode.with(false, () -> factory.apply(directory));
            front.serveLoginsOf(owner, RemoteMode.UNUSED_PREFIX);
            var unused = new LinkedShards(List.of(owner, front), RemoteMode.UNUSED_PREFIX);
            return front;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
