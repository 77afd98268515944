/* SPDX-License-Identifier: Apache-2.0 */
/** Finds the leaders of the shards, transfers leadership, and spreads the leaders over the nodes. */
@NullMarked
package io.quorummq.control.leadership;

import org.jspecify.annotations.NullMarked;
