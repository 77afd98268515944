/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Implements CMQ topics on Artemis addresses. CMQ subscriptions are bindings on those addresses, alongside the JMS and
 * AMQP subscriptions.
 */
@NullMarked
package io.quorummq.core.artemis.feature.topic;

import org.jspecify.annotations.NullMarked;
