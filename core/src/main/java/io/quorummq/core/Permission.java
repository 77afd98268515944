/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/** What a caller must be allowed to do with a queue or a topic. */
public enum Permission {
    SEND,
    /** Deleting messages as well. */
    RECEIVE,
    /** Reading messages that stay. */
    BROWSE,
    CREATE,
    /** Its attributes. */
    CHANGE,
    DELETE,
    /** That there is such a queue, and how many messages it has. */
    SEE
}
