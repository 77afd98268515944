/* SPDX-License-Identifier: Apache-2.0 */
/** Measures the heap, the disk usage and the availability of local nodes. */
@NullMarked
package io.quorummq.probe;

import org.jspecify.annotations.NullMarked;
