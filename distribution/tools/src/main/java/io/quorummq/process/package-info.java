/* SPDX-License-Identifier: Apache-2.0 */
/** Utilities for measuring local processes and for reporting the progress of long operations. */
@NullMarked
package io.quorummq.process;

import org.jspecify.annotations.NullMarked;
