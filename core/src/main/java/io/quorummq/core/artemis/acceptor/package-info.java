/* SPDX-License-Identifier: Apache-2.0 */
/** The engine's side of the gateway: it reads the gateway's settings, and serves the connections that the gateway passes on. */
@NullMarked
package io.quorummq.core.artemis.acceptor;

import org.jspecify.annotations.NullMarked;
