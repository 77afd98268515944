/* SPDX-License-Identifier: Apache-2.0 */
/** Half messages, which are stored but not added to a queue until their producer commits them. */
@NullMarked
package io.quorummq.core.artemis.feature.half;

import org.jspecify.annotations.NullMarked;
