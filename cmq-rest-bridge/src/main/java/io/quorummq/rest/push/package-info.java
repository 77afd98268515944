/* SPDX-License-Identifier: Apache-2.0 */
/** Pushes the messages of subscriptions to their configured HTTP endpoints. */
@NullMarked
package io.quorummq.rest.push;

import org.jspecify.annotations.NullMarked;
