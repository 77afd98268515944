/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Management actions for operators, which extend the CMQ API and also work on subscriptions and other queues.
 */
@NullMarked
package io.quorummq.rest.action.management;

import org.jspecify.annotations.NullMarked;
