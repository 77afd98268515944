/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

/**
 * The user name and the password or token in a client's first frames. Either is empty if the client sent none, or if only
 * an engine can decode it.
 */
public record PresentedLogin(String user, String password) {
    public static final PresentedLogin NONE = new PresentedLogin("", "");

    /** Omits the password, so that it cannot reach a log by accident. */
    @Override
    public String toString() {
        return "PresentedLogin[" + user + "]";
    }
}
