/* SPDX-License-Identifier: Apache-2.0 */
/** Extends Artemis' MQTT protocol so that sessions, wills, retained messages and QoS 2 survive a failover. */
@NullMarked
package io.quorummq.core.artemis.protocol.mqtt;

import org.jspecify.annotations.NullMarked;
