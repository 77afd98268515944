/* SPDX-License-Identifier: Apache-2.0 */
/** Rejects clients whose protocol an acceptor does not serve. */
@NullMarked
package io.quorummq.core.artemis.connection.handshake;

import org.jspecify.annotations.NullMarked;
