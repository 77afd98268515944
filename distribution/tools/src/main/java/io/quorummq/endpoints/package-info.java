/* SPDX-License-Identifier: Apache-2.0 */
/** The endpoints at which the nodes of a cluster serve each protocol. */
@NullMarked
package io.quorummq.endpoints;

import org.jspecify.annotations.NullMarked;
