/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

/** The result of checking whether this node can relay client connections to the leader. */
sealed interface RelayCheck {
    /** The leader's relay port accepts this node. */
    record Reachable(int port) implements RelayCheck {}

    /** The leader responds on its peer port, but its relay port cannot be used. */
    record Unreachable(String reason) implements RelayCheck {}

    /** The leader does not respond on its peer port either, so it has probably failed. */
    record NoResponse(String reason) implements RelayCheck {}
}
