/* SPDX-License-Identifier: Apache-2.0 */
/** Corrects and completes Artemis' handling of STOMP frames. */
@NullMarked
package io.quorummq.core.artemis.protocol.stomp;

import org.jspecify.annotations.NullMarked;
