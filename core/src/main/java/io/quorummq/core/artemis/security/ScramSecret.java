/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import org.apache.activemq.artemis.spi.core.security.scram.UserData;

/**
 * The server-side secret for one user's SCRAM exchange.
 *
 * @param key the stored key that the secret stands for
 * @param data the salt, iteration count and keys used in the exchange
 */
record ScramSecret(String key, UserData data) {
    /** Returns a constant so that the key is never exposed. */
    @Override
    public String toString() {
        return "ScramSecret";
    }
}
