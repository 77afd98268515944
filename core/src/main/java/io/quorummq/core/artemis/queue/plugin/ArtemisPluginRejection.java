/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.plugin;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.plugin.ExtensionProxy;
import io.quorummq.core.plugin.ShardPlugins;
import java.util.Arrays;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;

/** Marks the exception with which an Artemis plugin has rejected a message before it was routed. Clients still get the exception itself. */
public final class ArtemisPluginRejection extends Exception {
    private static final long serialVersionUID = 1L;

    private ArtemisPluginRejection(String text) {
        super(text, null, false, false);
    }

    /** Marks an exception, which the plugin may throw more than once. */
    public static void mark(ActiveMQException rejection, Object plugin) {
        if (markOf(rejection).isEmpty()) {
            rejection.addSuppressed(new ArtemisPluginRejection(ShardPlugins.describeRejection(
                    ExtensionProxy.classOf(plugin).getSimpleName(), rejection.getMessage())));
        }
    }

    /** Throws error 4000/10110 with the plugin's reason if the failure is marked. */
    public static void throwIfMarked(Exception failure) {
        var mark = markOf(failure);
        if (mark.isPresent()) {
            throw CmqError.PARAMETERS_ERROR
                    .explained(String.valueOf(mark.get().getMessage()))
                    .withKind(ErrorKind.REJECTED_BY_PLUGIN);
        }
    }

    private static Optional<Throwable> markOf(Exception failure) {
        return Arrays.stream(failure.getSuppressed())
                .filter(ArtemisPluginRejection.class::isInstance)
                .findAny();
    }
}
