/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/** A permission that a caller needs for an operation on a queue or topic. */
public enum Permission {
    SEND,
    /** Allows receiving and deleting messages. */
    RECEIVE,
    /** Allows reading messages without consuming them. */
    BROWSE,
    CREATE,
    /** Allows changing the attributes of the queue or topic. */
    CHANGE,
    DELETE,
    /** Allows seeing that a queue exists and how many messages it has. */
    SEE,
    /** Allows searching the message trace, which has no bodies. */
    TRACE
}
