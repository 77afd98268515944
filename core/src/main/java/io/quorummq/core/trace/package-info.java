/* SPDX-License-Identifier: Apache-2.0 */
/** What became of messages, and how one asks for it. */
@NullMarked
package io.quorummq.core.trace;

import org.jspecify.annotations.NullMarked;
