/* SPDX-License-Identifier: Apache-2.0 */
/** A cluster of three real processes on this machine, and the means to inject faults into each of them. */
@NullMarked
package io.quorummq.localcluster;

import org.jspecify.annotations.NullMarked;
