/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The timing wheel that assigns delayed messages to buckets, and the index of each bucket's contents. It depends on
 * neither a broker nor a clock.
 */
@NullMarked
package io.quorummq.core.delay;

import org.jspecify.annotations.NullMarked;
