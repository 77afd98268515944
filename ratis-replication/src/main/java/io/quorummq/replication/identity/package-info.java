/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Establishes a node's identity in its cluster: the bootstrap token that it starts with, the identity that it obtains
 * with the token, and the replacement of a lost identity.
 */
@NullMarked
package io.quorummq.replication.identity;

import org.jspecify.annotations.NullMarked;
