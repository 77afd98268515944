/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;

/**
 * Detects a node that predates message metadata and lease control. Such a node ignores parameters that it does not
 * know, so it would store a message without its properties, or Base64 text in place of bytes.
 */
public record NodeVersionCheck(CmqClient client) {
    /** Fails if the node would ignore the given parameters. Makes no call if there are none. */
    public void requireSupportFor(Set<String> parameters) {
        if (parameters.isEmpty()) {
            return;
        }
        try {
            // This action is as old as the parameters. Without a queue, it is rejected and has no effect.
            client.callAndWait("ExtendLease", Map.of());
        } catch (CompletionException e) {
            if (CmqErrorResponseException.is(e, CmqError.UNKNOWN_ACTION)) {
                throw new IllegalStateException(
                        "this node or its leader is older than this command and may ignore "
                                + String.join(", ", new TreeSet<>(parameters))
                                + "; nothing was done. Upgrade the cluster, or omit these options",
                        e);
            }
            if (CmqErrorResponseException.isTransient(e)) {
                throw e;
            }
        }
    }
}
