/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

/** Signals that a message cannot be checked now, because a policy has failed to open. The client should retry. */
public final class PolicyUnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    PolicyUnavailableException(String plugin) {
        super("plugin " + plugin + " has failed to open, so no message can be checked", null, false, false);
    }
}
