/* SPDX-License-Identifier: Apache-2.0 */
/** Thread pools, timers and utilities for asynchronous work and the wrapped exceptions that it produces. */
@NullMarked
package io.quorummq.core.thread;

import org.jspecify.annotations.NullMarked;
