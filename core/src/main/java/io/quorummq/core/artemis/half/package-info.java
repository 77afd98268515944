/* SPDX-License-Identifier: Apache-2.0 */
/** Half messages: stored, but in no queue before their sender commits them. */
@NullMarked
package io.quorummq.core.artemis.half;

import org.jspecify.annotations.NullMarked;
