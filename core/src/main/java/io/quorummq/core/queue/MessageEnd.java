/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/** The ways in which a message can end. */
public enum MessageEnd {
    NO_SUBSCRIBER,
    FILTERED,
    DISABLED,
    NO_CONSUMER,
    ADDRESS_FULL,
    DUPLICATE,
    UNROUTABLE
}
