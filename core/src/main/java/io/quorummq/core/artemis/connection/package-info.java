/* SPDX-License-Identifier: Apache-2.0 */
/** Handles the input of client connections before it reaches a protocol. */
@NullMarked
package io.quorummq.core.artemis.connection;

import org.jspecify.annotations.NullMarked;
