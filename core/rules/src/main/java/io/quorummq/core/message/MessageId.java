/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/**
 * The ID of a stored message. It is written in decimal, because the TCP protocol of the published SDKs carries it as a
 * uint64.
 */
public record MessageId(long value) {
    @Override
    public String toString() {
        return Long.toString(value);
    }
}
