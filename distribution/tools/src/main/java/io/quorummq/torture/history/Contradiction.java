/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

/** A client told the {@link History} what cannot be: a fault of the load, not of the cluster. */
public final class Contradiction extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    Contradiction(String message) {
        super(message);
    }
}
