/* SPDX-License-Identifier: Apache-2.0 */
/** The rules and limits that apply to producers of every protocol. */
@NullMarked
package io.quorummq.core.artemis.queue.send;

import org.jspecify.annotations.NullMarked;
