/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/** Kinds of requests, each with a rate of its own: senders that flood must not keep receivers from emptying the queue. */
public enum Traffic {
    SEND,
    RECEIVE,
    SETTLE,
    OTHER
}
