/* SPDX-License-Identifier: Apache-2.0 */
/** Defines where the engine's durable files are stored and when writes to them are durable. */
@NullMarked
package io.quorummq.core.artemis.storage;

import org.jspecify.annotations.NullMarked;
