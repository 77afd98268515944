/* SPDX-License-Identifier: Apache-2.0 */
/** The rules for CMQ topics and subscriptions, independent of the broker that stores them. */
@NullMarked
package io.quorummq.core.topic;

import org.jspecify.annotations.NullMarked;
