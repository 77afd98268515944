/* SPDX-License-Identifier: Apache-2.0 */
/** Exposes the queues of HTTP push subscriptions to the component that posts their messages to the endpoints. */
@NullMarked
package io.quorummq.core.artemis.feature.push;

import org.jspecify.annotations.NullMarked;
