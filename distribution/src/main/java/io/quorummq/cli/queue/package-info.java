/* SPDX-License-Identifier: Apache-2.0 */
/** Commands for queues and their messages. */
@NullMarked
package io.quorummq.cli.queue;

import org.jspecify.annotations.NullMarked;
