/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

/** An expiry interval or a will delay. A short one has passed after a {@link Step.Wait}, and a long one never passes. */
enum Interval {
    NONE(0),
    SHORT(1),
    LONG(86_400);

    final int seconds;

    Interval(int seconds) {
        this.seconds = seconds;
    }
}
