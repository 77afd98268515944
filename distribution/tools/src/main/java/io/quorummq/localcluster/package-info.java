/* SPDX-License-Identifier: Apache-2.0 */
/** A cluster of real processes on this machine. The module {@code test-tools} adds the means to inject faults. */
@NullMarked
package io.quorummq.localcluster;

import org.jspecify.annotations.NullMarked;
