/* SPDX-License-Identifier: Apache-2.0 */
/** The common interface and utilities of the engine's parts. */
@NullMarked
package io.quorummq.core.artemis.extension;

import org.jspecify.annotations.NullMarked;
