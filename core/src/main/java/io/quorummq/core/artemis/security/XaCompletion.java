/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

/** The request with which a client completes an XA branch. */
public enum XaCompletion {
    ONE_PHASE_COMMIT,
    TWO_PHASE_COMMIT,
    ROLLBACK
}
