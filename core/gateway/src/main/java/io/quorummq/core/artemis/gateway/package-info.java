/* SPDX-License-Identifier: Apache-2.0 */
/** The client ports of a node, which pass each connection to the local engine, relay it to the leader or hold it. */
@NullMarked
package io.quorummq.core.artemis.gateway;

import org.jspecify.annotations.NullMarked;
