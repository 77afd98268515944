/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/** Kinds of requests, each with a rate of its own: senders that flood must not keep receivers from emptying the queue. */
public enum Traffic {
    SEND,
    RECEIVE,
    SETTLE,
    /** Of a half message, whose send was counted. Never refused: the TCP SDK would not hear it, and lose the message. */
    DECIDE,
    OTHER
}
