/* SPDX-License-Identifier: Apache-2.0 */
/** Measures the load of the shards, and splits those that have too many queues or keep their leader busy. */
@NullMarked
package io.quorummq.control.split.automatic;

import org.jspecify.annotations.NullMarked;
