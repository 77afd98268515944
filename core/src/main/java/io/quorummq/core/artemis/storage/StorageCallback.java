/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.util.function.BiConsumer;
import org.apache.activemq.artemis.core.io.IOCallback;

/**
 * Artemis' callback for completed writes, made of two functions.
 *
 * @param failed receives the error's code and message
 */
public record StorageCallback(Runnable stored, BiConsumer<Integer, String> failed) implements IOCallback {
    @Override
    public void done() {
        stored.run();
    }

    @Override
    public void onError(int code, String message) {
        failed.accept(code, message);
    }
}
