/* SPDX-License-Identifier: Apache-2.0 */
/** Decodes, converts and filters the messages of all protocols. */
@NullMarked
package io.quorummq.core.artemis.message;

import org.jspecify.annotations.NullMarked;
