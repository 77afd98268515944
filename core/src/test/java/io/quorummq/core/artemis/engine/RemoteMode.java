/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes the {@link TestEngine}s that a thread creates accept their clients on a second engine, which is another shard and has none
 * of their names.
 */
final class RemoteMode {
    /** The names of the second shard, which no test uses. */
    private static final String UNUSED_PREFIX = "~unused";

    private static final ThreadLocal<Boolean> IS_ON =
            ThreadLocal.withInitial(() -> Boolean.getBoolean("quorummq.test.remote"));

    private RemoteMode() {}

    static boolean isOn() {
        return IS_ON.get();
    }

    static <T> T with(boolean isOn, Supplier<T> work) {
        var before = isOn();
        IS_ON.set(isOn);
        try {
            return work.get();
        } finally {
            IS_ON.set(before);
        }
    }

    /** Starts the engine for an owner's clients, with its files below the owner's. */
    static TestEngine frontOf(TestEngine owner, Path home, Function<Path, TestEngine> factory) {
        try {
            var directory = Files.createDirectories(home.resolve("front"));
            var front = with(false, () -> factory.apply(directory));
            front.serveLoginsOf(owner, UNUSED_PREFIX);
            var unused = new LinkedShards(List.of(owner, front), UNUSED_PREFIX);
            return front;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
