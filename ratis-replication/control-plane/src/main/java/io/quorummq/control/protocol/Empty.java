/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/** The request of a command without arguments, or the response of one without a result. */
public record Empty() {
    public static final Empty INSTANCE = new Empty();
}
