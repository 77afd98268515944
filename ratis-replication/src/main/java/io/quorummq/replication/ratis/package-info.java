/* SPDX-License-Identifier: Apache-2.0 */
/** Workarounds for the behavior of Ratis 3.3.1 that does not suit a broker, one class for each. */
@NullMarked
package io.quorummq.replication.ratis;

import org.jspecify.annotations.NullMarked;
