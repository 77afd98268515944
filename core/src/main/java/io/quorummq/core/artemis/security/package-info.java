/* SPDX-License-Identifier: Apache-2.0 */
/** Authenticates and authorizes JMS, AMQP, STOMP and MQTT clients of Artemis against QuorumMQ's credentials. */
@NullMarked
package io.quorummq.core.artemis.security;

import org.jspecify.annotations.NullMarked;
