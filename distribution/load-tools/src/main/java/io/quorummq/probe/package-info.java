/* SPDX-License-Identifier: Apache-2.0 */
/** Measures the heap and the disk usage of local processes. */
@NullMarked
package io.quorummq.probe;

import org.jspecify.annotations.NullMarked;
