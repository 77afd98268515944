/* SPDX-License-Identifier: Apache-2.0 */
/** Flow control for deliveries of every protocol: counts the bytes on their way to a socket, and holds back further messages. */
@NullMarked
package io.quorummq.core.artemis.message.output;

import org.jspecify.annotations.NullMarked;
