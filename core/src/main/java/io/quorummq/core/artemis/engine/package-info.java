/* SPDX-License-Identifier: Apache-2.0 */
/** Assembles the engine from its parts, and starts and stops it with each leadership term. */
@NullMarked
package io.quorummq.core.artemis.engine;

import org.jspecify.annotations.NullMarked;
