/* SPDX-License-Identifier: Apache-2.0 */
/** The sessions of JMS, AMQP and STOMP clients, each confined to its tenant. */
@NullMarked
package io.quorummq.core.artemis.protocol.session;

import org.jspecify.annotations.NullMarked;
