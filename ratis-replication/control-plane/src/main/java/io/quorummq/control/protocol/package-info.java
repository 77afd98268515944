/* SPDX-License-Identifier: Apache-2.0 */
/** The commands that operators and nodes send to a cluster, their encoding, and the client that finds a node. */
@NullMarked
package io.quorummq.control.protocol;

import org.jspecify.annotations.NullMarked;
