/* SPDX-License-Identifier: Apache-2.0 */
/** A generator of MQTT scenarios, and their comparison on Mosquitto and on the assembled product. */
@NullMarked
package io.quorummq.mqtt;

import org.jspecify.annotations.NullMarked;
