/* SPDX-License-Identifier: Apache-2.0 */
/** Rules for which messages JMS and AMQP consumers receive. */
@NullMarked
package io.quorummq.core.artemis.queue.consumer;

import org.jspecify.annotations.NullMarked;
