/* SPDX-License-Identifier: Apache-2.0 */
/** Flow control for the data that clients send, for all protocols of the engine. */
@NullMarked
package io.quorummq.core.artemis.connection.flow;

import org.jspecify.annotations.NullMarked;
