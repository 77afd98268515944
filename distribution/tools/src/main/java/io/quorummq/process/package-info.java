/* SPDX-License-Identifier: Apache-2.0 */
/** Reports the progress of long operations. */
@NullMarked
package io.quorummq.process;

import org.jspecify.annotations.NullMarked;
