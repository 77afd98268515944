/* SPDX-License-Identifier: Apache-2.0 */
/** Implements the broker interface through which the CMQ API uses the engine. */
@NullMarked
package io.quorummq.core.artemis.protocol.cmq;

import org.jspecify.annotations.NullMarked;
