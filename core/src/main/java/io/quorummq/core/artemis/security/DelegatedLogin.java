/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

/** A connection that stands for a client which another shard has authenticated. */
public interface DelegatedLogin {
    /** Returns the client's account, or an empty string for a connection from inside the other shard's process. */
    String account();
}
